package io.minikafka.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tries each IP address of a host name until one accepts the connection. In a cluster, only the
 * leader accepts connections.
 */
final class Sockets {
  private Sockets() {}

  /**
   * @param skip how many addresses to move from the front of the list to its end. A paused broker
   *     still accepts connections, so repeated attempts must not all start with the same address.
   */
  static Socket connect(ServerAddress server, int skip, int timeoutMs) throws IOException {
    List<InetAddress> addresses = Arrays.asList(InetAddress.getAllByName(server.host()));
    Collections.rotate(addresses, -skip);
    return connect(addresses, server.port(), timeoutMs);
  }

  /**
   * Each address gets an equal part of the remaining time, so an unresponsive address cannot use it
   * all.
   */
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
        // Report the first failure. Later addresses are often of an unreachable family, like IPv6.
        failure = i == 0 ? e : failure;
      }
    }
    throw failure;
  }
}
