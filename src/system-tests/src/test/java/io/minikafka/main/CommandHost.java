package io.minikafka.main;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.Socket;

/**
 * A process that runs one command of the program after the other, as it is told on a connection:
 * how many words, then each. Its answer is the exit code. Commands have the standard streams of the
 * process; it ends with the connection.
 */
public final class CommandHost {
  private CommandHost() {}

  /**
   * @param args the port of the loopback address where the connection is expected
   */
  public static void main(String[] args) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        DataInputStream lines =
            new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        DataOutputStream codes = new DataOutputStream(socket.getOutputStream())) {
      while (true) {
        String[] words = new String[lines.readInt()];
        for (int i = 0; i < words.length; i++) {
          words[i] = lines.readUTF();
        }
        codes.writeInt(Main.command(words, new PrintWriter(System.err, true)));
      }
    } catch (EOFException end) {
      // Nobody has another line.
    }
  }
}
