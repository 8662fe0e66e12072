package io.minikafka.kafkabatch;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads zstd frames. */
final class ZstdDecompressor extends Decompressor {
  private @Nullable ZstdDecompressCtx context;
  private boolean frameEnded;

  ZstdDecompressor(ByteBuffer records) {
    super(records);
  }

  @Override
  @Nullable ByteBuffer read() throws IOException {
    if (frameEnded && !in.hasRemaining()) {
      return null;
    }
    if (context == null) {
      context = new ZstdDecompressCtx();
    }
    ByteBuffer out = output(CHUNK_BYTES);
    int before = in.position();
    frameEnded = context.decompressDirectByteBufferStream(out, in);
    if (out.position() == 0 && in.position() == before) {
      throw new IOException("truncated zstd frame");
    }
    return out.flip();
  }

  @Override
  public void close() {
    if (context != null) {
      context.close();
    }
    super.close();
  }
}
