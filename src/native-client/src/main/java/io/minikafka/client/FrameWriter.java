package io.minikafka.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes frames to a socket. Small frames are combined into one write, and large ones are written
 * from their own buffers. Not thread-safe.
 */
final class FrameWriter {
  private final OutputStream out;
  private final byte[] staged = new byte[32 << 10];
  private int stagedBytes;

  FrameWriter(OutputStream out) {
    this.out = out;
  }

  void write(Frame frame) throws IOException {
    for (ByteBuffer part : frame.parts()) {
      stage(part);
    }
  }

  /** Sends the staged bytes. */
  void flush() throws IOException {
    if (stagedBytes > 0) {
      out.write(staged, 0, stagedBytes);
      stagedBytes = 0;
    }
  }

  private void stage(ByteBuffer bytes) throws IOException {
    int index = bytes.position();
    int left = bytes.remaining();
    // Fill the staging buffer first, so that no small packet precedes a large one.
    int fit = Math.min(left, staged.length - stagedBytes);
    bytes.get(index, staged, stagedBytes, fit);
    stagedBytes += fit;
    left -= fit;
    if (stagedBytes == staged.length) {
      flush();
    }
    if (left >= staged.length) {
      byte @Nullable [] array = bytes.hasArray() ? bytes.array() : null;
      if (array == null) {
        array = new byte[left];
        bytes.get(index + fit, array);
        out.write(array, 0, left);
      } else {
        out.write(array, bytes.arrayOffset() + index + fit, left);
      }
    } else if (left > 0) {
      bytes.get(index + fit, staged, 0, left);
      stagedBytes = left;
    }
  }
}
