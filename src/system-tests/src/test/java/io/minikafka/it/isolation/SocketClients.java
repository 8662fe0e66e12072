package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.HOST;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE_RECORDS;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLSocket;

/**
 * The mistakes that look alike in every protocol with one request after another on a socket. Each
 * crowd is larger than the limit that it runs into.
 */
abstract class SocketClients implements FrontEnd {
  /** More than the 128 HTTP requests for jobs that can be in progress. */
  static final int MANY = 130;

  /** Their requests or responses need more than all the memory for them. */
  static final int SLOW = 20;

  /** More than either port has connections. */
  static final int LEAKED = 280;

  /** More than the responses to refused requests. */
  private static final int SAMPLE_BYTES = 256 << 10;

  final SmallSecureBroker broker;

  SocketClients(SmallSecureBroker broker) {
    this.broker = broker;
  }

  /** Connects to the front end's port. */
  abstract void connect(Socket tcp) throws IOException;

  /** Sends the faulty user's name with this password, and returns whether it was accepted. */
  abstract boolean logIn(Socket socket, String password) throws IOException;

  /** About the largest request that the front end accepts by default. */
  abstract byte[] upload() throws IOException;

  /** Reads the response to {@link #upload}. */
  abstract boolean isUploaded(Socket socket) throws IOException;

  /** A request with a response of about a megabyte. */
  abstract byte[] download(int client) throws IOException;

  final Socket open(Crowd.Client client) throws IOException {
    Socket tcp = client.own(new Socket());
    // The kernel would otherwise read megabytes on behalf of a slow reader.
    tcp.setReceiveBufferSize(16 << 10);
    tcp.setTcpNoDelay(true);
    connect(tcp);
    return startTls(tcp);
  }

  final Socket startTls(Socket tcp) throws IOException {
    return broker.tls.getSocketFactory().createSocket(tcp, HOST, tcp.getPort(), true);
  }

  final Socket openAndLogIn(Crowd.Client client) throws IOException {
    Socket socket = open(client);
    if (!logIn(socket, PASSWORD)) {
      throw new IOException("refused");
    }
    return socket;
  }

  final Optional<Crowd> wrongPassword() {
    return Crowd.of(
        MANY,
        client -> {
          var socket = (SSLSocket) open(client);
          socket.startHandshake();
          client.settle();
          while (!logIn(socket, "outdated")) {
            client.confirm();
            Thread.sleep(100);
          }
          fail("the password was accepted");
        });
  }

  final Optional<Crowd> slowSenders() {
    return Crowd.of(
        SLOW,
        client -> {
          Socket socket = openAndLogIn(client);
          byte[] request = upload();
          client.trickle(request, socket.getOutputStream());
          while (isUploaded(socket)) {
            client.confirm();
            if (client.number == 0) {
              client.hang();
            }
            client.trickle(request, socket.getOutputStream());
          }
        });
  }

  /** Each client asks for more than the socket buffers hold, and reads only the start. */
  final Optional<Crowd> slowReaders() {
    return Crowd.of(
        SLOW,
        client -> {
          Socket socket = openAndLogIn(client);
          for (int i = 0; i < LARGE_RECORDS; i++) {
            socket.getOutputStream().write(download(client.number));
          }
          socket.setSoTimeout(500);
          var buffer = new byte[16 << 10];
          for (int read = 0; read < SAMPLE_BYTES; ) {
            try {
              int bytes = socket.getInputStream().read(buffer);
              if (bytes < 0) {
                return;
              }
              read += bytes;
            } catch (SocketTimeoutException _) {
              // Its requests wait, or have been refused.
              client.settle();
            }
          }
          client.confirm();
          client.hang();
        });
  }

  /** The request waits for a record that never comes. */
  final Optional<Crowd> idleWaits(Callable<byte[]> request) {
    return Crowd.of(
        MANY,
        client -> {
          Socket socket = openAndLogIn(client);
          socket.getOutputStream().write(request.call());
          if (isSilent(socket)) {
            client.confirm();
            client.settle();
            socket.getInputStream().read();
          }
        });
  }

  /** Whether the broker holds its response back. Otherwise this consumes the first byte. */
  private static boolean isSilent(Socket socket) throws IOException {
    socket.setSoTimeout(500);
    try {
      socket.getInputStream().read();
      return false;
    } catch (SocketTimeoutException _) {
      return true;
    } finally {
      socket.setSoTimeout(0);
    }
  }

  final Optional<Crowd> leakedConnections() {
    return Crowd.of(
        LEAKED,
        client -> {
          try {
            openAndLogIn(client);
            client.confirm();
          } catch (IOException _) {
            // The application has forgotten this client, so it does not connect it again.
          }
          client.hang();
        });
  }
}
