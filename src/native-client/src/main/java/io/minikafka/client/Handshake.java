package io.minikafka.client;

import io.minikafka.protocol.Frames;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Checks the response to Hello, a connection's first request, to detect a server that speaks
 * another protocol.
 */
final class Handshake {
  /**
   * The correlation id of Hello: "??\r\n" on the wire. The line end makes HTTP and other line-based
   * servers respond with an error at once instead of waiting for more input.
   */
  static final int CORRELATION_ID = 0x0a0d3f3f;

  static final String SPEAKS_TLS = "it speaks TLS";

  private Handshake() {}

  /** Checks the first {@code length} bytes received, which may be less than a response header. */
  static void check(ByteBuffer head, int length) throws ProtocolException {
    boolean hasId = length >= Frames.LENGTH_BYTES + Integer.BYTES;
    if (hasId && head.getInt(Frames.LENGTH_BYTES) == CORRELATION_ID) {
      return;
    }
    String start = StandardCharsets.ISO_8859_1.decode(head.slice(0, length)).toString();
    if (start.startsWith("HTTP/") || start.startsWith("<")) {
      throw new ProtocolException("it speaks HTTP");
    } else if (start.startsWith("SSH-")) {
      throw new ProtocolException("it speaks SSH");
    } else if (start.startsWith("\25\3")) { // An alert record.
      throw new ProtocolException(SPEAKS_TLS);
    } else if (hasId) {
      throw new ProtocolException("it speaks another protocol");
    }
  }
}
