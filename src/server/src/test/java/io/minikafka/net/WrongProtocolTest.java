package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Tls;
import io.minikafka.protocol.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients of other protocols that connect to the data port. */
class WrongProtocolTest extends DataPortHarness {
  @Test
  void httpClientGetsAnErrorThatNamesTheHttpPort() throws Exception {
    for (String method : List.of("GET", "POST", "DELETE")) {
      WireClient client = connect().send(ascii(method + " /q/health HTTP/1.1\r\nHost: x\r\n\r\n"));
      String response =
          new String(client.socket().getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertTrue(response.startsWith("HTTP/1.1 400 "), response);
      assertTrue(response.contains("port 8123"), response);
    }
    assertEquals(List.of("http client", "http client", "http client"), observed.refused);
  }

  @Test
  void grpcClientIsClosedWithANamedReason() throws Exception {
    assertTrue(connect().send(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).isClosed());
    assertEquals(List.of("grpc client"), observed.refused);
  }

  @Test
  void tlsClientIsClosedWithANamedReason() throws Exception {
    assertPlaintextThenClosed(connect().send(Wire.hex("16 03 01 02 00 01")));
    assertEquals(List.of("tls client"), observed.refused);
    // A valid native length with an invalid API, then the reverse.
    assertPlaintextThenClosed(connect().send(Wire.hex("16 03 01 00")).send(Wire.hex("f8 01")));
    assertPlaintextThenClosed(connect().send(Wire.hex("16 03 01 07 03 01")));
    assertEquals(List.of("tls client", "tls client", "tls client"), observed.refused);
  }

  @Test
  void proxyHeaderIsClosedWithANamedReasonAndNoResponse() throws Exception {
    assertTrue(connect().send(ascii("PROXY TCP4 192.0.2.1 192.0.2.2 50000 9092\r\n")).isClosed());
    assertTrue(connect().send(ascii("\r\n\r\n\0\r\nQUIT\n \0\0\0")).isClosed());
    assertEquals(List.of("proxy header", "proxy header"), observed.refused);
  }

  @Test
  void nativeFrameWhoseLengthLooksLikeTlsIsServed() throws Exception {
    byte[] frame = Wire.body().str("t").raw(new byte[0x010316 - 11]).frame(2, 0, 1);
    assertEquals(ErrorCode.UNKNOWN_TOPIC.code(), connect().ask(frame).error());
  }

  @Test
  void javaClientReportsThatThePortIsPlaintext() {
    TlsTest.assertFails(port, Tls.system(), "does not use TLS");
  }

  private static void assertPlaintextThenClosed(WireClient client) throws IOException {
    assertEquals('H', client.socket().getInputStream().readAllBytes()[0]);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
