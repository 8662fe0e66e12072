package io.minikafka.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Reads the body of a response. */
final class ResponseBody {
  /** A body up to this size is allocated at once. A larger one grows as it arrives. */
  private static final int TRUSTED_BYTES = 8 << 20;

  private ResponseBody() {}

  /**
   * @param onPiece runs after each read that leaves the body incomplete
   */
  static ByteBuffer read(InputStream in, int length, Runnable onPiece) throws IOException {
    byte[] body = new byte[Math.min(length, TRUSTED_BYTES)];
    int read = 0;
    while (read < length) {
      if (read == body.length) {
        body = Arrays.copyOf(body, (int) Math.min(length, 2L * body.length));
      }
      int piece = in.read(body, read, body.length - read);
      if (piece < 0) {
        throw new EOFException("the connection closed in the middle of a response");
      }
      read += piece;
      if (read < length) {
        onPiece.run();
      }
    }
    return ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
  }
}
