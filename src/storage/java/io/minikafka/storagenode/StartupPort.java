package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.Peer;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Supplier;

/** Holds the bookie port until the bookie starts, and sends one text to whoever connects. */
final class StartupPort implements Closeable {
  private static final System.Logger LOG = System.getLogger(StartupPort.class.getName());

  private final ServerSocket server;
  private final Thread thread;

  StartupPort(Peer self, InetAddress listen, Supplier<String> text) throws IOException {
    server = new ServerSocket(self.bookiePort(), 0, listen);
    thread = Thread.ofPlatform().daemon().name("minikafka-startup").start(() -> serve(text));
  }

  private void serve(Supplier<String> text) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write(text.get().getBytes(UTF_8));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Could not send the startup status", e);
      }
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
