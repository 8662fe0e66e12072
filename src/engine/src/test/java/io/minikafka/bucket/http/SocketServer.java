package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP server that gives a test its sockets, and the requests as they were sent. */
final class SocketServer implements AutoCloseable {
  record Received(Socket socket, String head) {
    /** Empty if there is no such header. */
    String header(String name) {
      Matcher found = Pattern.compile("(?im)^" + name + ": (.*)$").matcher(head);
      return found.find() ? found.group(1) : "";
    }

    void write(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    void skipBody() throws IOException {
      socket.getInputStream().skipNBytes(Long.parseLong("0" + header("Content-Length")));
    }

    void respond(int status, String header) throws IOException {
      if (!header("Expect").isEmpty()) {
        write("HTTP/1.1 100 Continue\r\n\r\n");
      }
      skipBody();
      write("HTTP/1.1 " + status + " X\r\nContent-Length: 0\r\n" + header + "\r\n\r\n");
    }

    void succeed() throws IOException {
      respond(200, "ETag: 1");
    }
  }

  interface Handler {
    void handle(Received request) throws Exception;
  }

  final List<Received> received = new CopyOnWriteArrayList<>();
  final List<Socket> accepted = new CopyOnWriteArrayList<>();
  volatile Handler handler = Received::succeed;
  private final ServerSocket listener;

  SocketServer() throws IOException {
    this(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
  }

  SocketServer(ServerSocket listener) {
    this.listener = listener;
    Thread.ofPlatform().daemon().start(this::accept);
  }

  /** Skips the test if this machine lacks the loopback address, such as that of IPv6. */
  static InetAddress local(String literal) {
    try (var probe = new ServerSocket(0, 1, InetAddress.ofLiteral(literal))) {
      return probe.getInetAddress();
    } catch (IOException e) {
      return abort("this machine lacks the address " + literal);
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  void closeConnections() throws IOException {
    for (Socket socket : accepted) {
      // Unlike close, this takes effect at once while another thread reads.
      try (socket) {
        socket.shutdownOutput();
      } catch (IOException _) {
        // It is closed already.
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    closeConnections();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        socket.setTcpNoDelay(true);
        accepted.add(socket);
        Thread.ofPlatform().daemon().start(() -> serve(socket));
      }
    } catch (IOException _) {
      // The server is closed.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      while (true) {
        Received request = new Received(socket, readHead(socket.getInputStream()));
        received.add(request);
        handler.handle(request);
      }
    } catch (Exception _) {
      // One side has ended the connection.
    }
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }
}
