package io.minikafka.cli.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/** Ends TLS on loopback and forwards the plaintext to a port, as HAProxy does. */
final class TlsProxy implements AutoCloseable {
  private final SSLServerSocket server;

  TlsProxy(SSLContext context, boolean needsClientCertificate, int target) throws IOException {
    server =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    server.setNeedClientAuth(needsClientCertificate);
    Thread.ofPlatform().daemon().start(() -> accept(target));
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  private void accept(int target) {
    try {
      while (true) {
        Socket client = server.accept();
        var broker = new Socket(InetAddress.getLoopbackAddress(), target);
        Thread.ofPlatform().daemon().start(() -> copy(client, broker));
        Thread.ofPlatform().daemon().start(() -> copy(broker, client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // Closing both sockets tells the other side.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
