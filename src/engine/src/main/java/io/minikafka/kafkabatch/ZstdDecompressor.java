package io.minikafka.kafkabatch;

import com.github.luben.zstd.ZstdDecompressCtx;
import io.minikafka.TransferLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Reads zstd frames. */
final class ZstdDecompressor extends Decompressor {
  /**
   * A new context allocates a window of 2 MiB for a typical batch. Where the C library maps a block
   * of that size, as in a small pod, its page faults cost as much as the decompression.
   */
  private static final Queue<ZstdDecompressCtx> IDLE =
      new ArrayBlockingQueue<>(TransferLimits.ofThisProcess().idleDecompressors());

  /** The output is what stays resident in a window, so a context that produced more is freed. */
  private static final int MAX_REUSED_BYTES = 256 << 10;

  private @Nullable ZstdDecompressCtx context;
  private long producedBytes;
  private boolean frameEnded;

  ZstdDecompressor(ByteBuffer records) {
    super(Compression.ZSTD, records);
  }

  @Override
  @Nullable ByteBuffer read() throws IOException {
    if (frameEnded && !in.hasRemaining()) {
      return null;
    }
    if (context == null) {
      context = Objects.requireNonNullElseGet(IDLE.poll(), ZstdDecompressCtx::new);
    }
    ByteBuffer out = output(CHUNK_BYTES);
    int before = in.position();
    frameEnded = context.decompressDirectByteBufferStream(out, in);
    if (out.position() == 0 && in.position() == before) {
      throw new IOException("truncated zstd frame");
    }
    producedBytes += out.position();
    return out.flip();
  }

  @Override
  public void close() {
    if (context != null && !reuse(context)) {
      context.close();
    }
    context = null;
    super.close();
  }

  private boolean reuse(ZstdDecompressCtx used) {
    used.reset();
    return producedBytes <= MAX_REUSED_BYTES && IDLE.offer(used);
  }
}
