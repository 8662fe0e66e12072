package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.FAULTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clients of HTTP/1.1. The faulty application has the address of the healthy ones, as it would
 * behind a proxy.
 */
abstract class HttpClients extends SocketClients {
  private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: (\\d+)");

  HttpClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  final void connect(Socket tcp) throws IOException {
    tcp.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.httpPort()));
  }

  @Override
  final boolean isUploaded(Socket socket) throws IOException {
    return succeeds(socket);
  }

  /**
   * @param line the method and the path
   * @param header one more header
   */
  final byte[] request(String line, String header, String body) {
    return "%s HTTP/1.1\r\nHost: %s:%d\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(line, HOST, broker.httpPort(), header, body.length(), body)
        .getBytes(UTF_8);
  }

  static String authorization(String password) {
    return "Authorization: " + SmallSecureBroker.basic(FAULTY, password);
  }

  static boolean succeeds(Socket socket, byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    return succeeds(socket);
  }

  private static boolean succeeds(Socket socket) throws IOException {
    return readResponse(socket).matches("(?s)HTTP/1.1 (200|303) .*");
  }

  /** Returns the head of a response that is not chunked. */
  static String readResponse(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      head.append((char) in.readByte());
    }
    Matcher length = LENGTH.matcher(head);
    in.skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
    return head.toString();
  }

  final HttpRequest.Builder post(String path, String body) {
    return HttpRequest.newBuilder(URI.create(broker.url() + path))
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  static HttpResponse<String> expect(int status, HttpClient http, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(
        status,
        response.statusCode(),
        () -> response + " " + response.body().replaceFirst("(?s).*<main", ""));
    return response;
  }
}
