package io.minikafka.kafkabatch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Reads gzip members. */
final class GzipDecompressor extends Decompressor {
  private static final int BUFFER_BYTES = 8 << 10;

  private final ByteBuffer chunk = ByteBuffer.allocate(BUFFER_BYTES);
  private @Nullable GZIPInputStream stream;

  GzipDecompressor(ByteBuffer records) {
    super(Compression.GZIP, records);
  }

  @Override
  @Nullable ByteBuffer read() throws IOException {
    if (stream == null) {
      stream = new GZIPInputStream(new Input(), BUFFER_BYTES);
    }
    try {
      int bytes = stream.read(chunk.array());
      return bytes < 0 ? null : chunk.limit(bytes);
    } catch (StackOverflowError e) {
      // GZIPInputStream recurses once for each empty member.
      throw new IOException("too many empty gzip members", e);
    }
  }

  @Override
  public void close() {
    super.close();
    if (stream != null) {
      try {
        stream.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final class Input extends InputStream {
    @Override
    public int read() {
      return in.hasRemaining() ? in.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int at, int length) {
      if (!in.hasRemaining()) {
        return -1;
      }
      int bytes = Math.min(length, in.remaining());
      in.get(into, at, bytes);
      return bytes;
    }

    @Override
    public int available() {
      return in.remaining();
    }
  }
}
