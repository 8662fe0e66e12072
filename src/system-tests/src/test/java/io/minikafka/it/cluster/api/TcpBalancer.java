package io.minikafka.it.cluster.api;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A load balancer that always picks one loopback port, and connects to it from {@link #SOURCE}. */
final class TcpBalancer implements AutoCloseable {
  static final String SOURCE = "127.0.0.9";

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  TcpBalancer(int backendPort) throws IOException {
    Thread.startVirtualThread(() -> accept(backendPort));
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept(int backendPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> forward(client, backendPort));
      }
    } catch (IOException _) {
      // The test has ended.
    }
  }

  private static void forward(Socket client, int port) {
    try (client;
        var backend =
            new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(SOURCE), 0)) {
      Thread.startVirtualThread(() -> copy(backend, client));
      copy(client, backend);
    } catch (IOException _) {
      // The client sees its connection close.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // Either side has closed.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
