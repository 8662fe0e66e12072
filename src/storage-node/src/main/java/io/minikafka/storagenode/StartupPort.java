package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.StartupStatus;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Supplier;

/** Holds the bookie port until the bookie starts, and sends one text on each connection. */
final class StartupPort implements Closeable {
  private static final System.Logger LOG = System.getLogger(StartupPort.class.getName());

  private static final int REQUEST_TIMEOUT_MS = 2_000;

  private final boolean awaitsRequest;
  private final Supplier<String> text;
  private final ServerSocket server;
  private final Thread thread;

  /**
   * @param awaitsRequest whether the text is sent only after {@link StartupStatus#REQUEST}
   */
  StartupPort(Peer self, InetAddress listen, boolean awaitsRequest, Supplier<String> text)
      throws IOException {
    this.awaitsRequest = awaitsRequest;
    this.text = text;
    server = new ServerSocket(self.bookiePort(), 0, listen);
    thread = Thread.ofPlatform().daemon().name("minikafka-startup").start(this::accept);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        Thread.startVirtualThread(() -> respond(socket));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Could not accept a connection", e);
      }
    }
  }

  private void respond(Socket socket) {
    try (socket) {
      socket.setSoTimeout(REQUEST_TIMEOUT_MS);
      if (!awaitsRequest || socket.getInputStream().read() == StartupStatus.REQUEST) {
        socket.getOutputStream().write(text.get().getBytes(UTF_8));
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Could not send the startup status", e);
    }
  }

  /** Returns once the port is free for the bookie. */
  @Override
  public void close() throws IOException {
    server.close();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
