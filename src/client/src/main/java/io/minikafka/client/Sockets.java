package io.minikafka.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connects to the first address of a name that accepts. In a cluster, only the leader does. */
final class Sockets {
  private Sockets() {}

  /**
   * @param skip how many addresses to move to the end. A paused broker still accepts connections,
   *     so repeated attempts must not all start with the same one.
   */
  static Socket connect(ServerAddress server, int skip, int timeoutMs) throws IOException {
    List<InetAddress> addresses = Arrays.asList(InetAddress.getAllByName(server.host()));
    Collections.rotate(addresses, -skip);
    return connect(addresses, server.port(), timeoutMs);
  }

  /** Each address gets an equal part of the remaining time, so a silent one cannot use it all. */
  static Socket connect(List<InetAddress> addresses, int port, int timeoutMs) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    IOException failure = new IOException("the name has no address");
    for (int i = 0; i < addresses.size(); i++) {
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      Socket socket = new Socket();
      try {
        socket.connect(
            new InetSocketAddress(addresses.get(i), port),
            (int) Math.max(1, leftMs / (addresses.size() - i)));
        return socket;
      } catch (IOException e) {
        socket.close();
        // Later addresses are often of a family that this machine cannot reach.
        failure = i == 0 ? e : failure;
      }
    }
    throw failure;
  }
}
