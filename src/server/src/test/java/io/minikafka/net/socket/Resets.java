package io.minikafka.net.socket;

import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Resets connections on Linux. */
public final class Resets {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private Resets() {}

  public static void afterLastByte(Socket socket) throws Exception {
    awaitSent(socket);
    socket.setSoLinger(true, 0);
    socket.close();
  }

  /** Waits until the peer's kernel has all output, because a reset discards the rest. */
  static void awaitSent(Socket socket) throws Exception {
    // The local and remote port, the state, and an empty send queue.
    var sent =
        Pattern.compile(
            ":%04X \\w+:%04X \\w+ 0{8}:".formatted(socket.getLocalPort(), socket.getPort()));
    Poll.await(() -> isListed(sent));
  }

  private static boolean isListed(Pattern row) throws IOException {
    for (Path table : TABLES) {
      if (Files.exists(table) && row.matcher(Files.readString(table)).find()) {
        return true;
      }
    }
    return false;
  }
}
