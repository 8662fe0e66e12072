package io.minikafka.codec;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A concatenation of blobs, such as the file ranges of a fetch that spans segments.
 *
 * @param parts the blobs in sending order; at most 2³¹−1 bytes in total
 */
public record Chain(List<Blob> parts, int length) implements Blob {
  /**
   * Concatenates the blobs without copying their bytes.
   *
   * @throws ArithmeticException if the total length overflows an int
   */
  public static Chain of(List<Blob> parts) {
    int length = 0;
    for (Blob part : parts) {
      length = Math.addExact(length, part.length());
    }
    return new Chain(List.copyOf(parts), length);
  }

  @Override
  public void copyTo(ByteBuffer out) throws IOException {
    for (Blob part : parts) {
      part.copyTo(out);
    }
  }

  @Override
  public void release() {
    parts.forEach(Blob::release);
  }
}
