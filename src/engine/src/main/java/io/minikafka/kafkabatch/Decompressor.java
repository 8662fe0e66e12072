package io.minikafka.kafkabatch;

import com.github.luben.zstd.ZstdException;
import io.minikafka.kafkabatch.InvalidBatchException.Reason;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import net.jpountz.lz4.LZ4Exception;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyError;

/**
 * Decompresses the records of one batch in chunks. Its memory is off the heap and is freed by
 * {@link #close}. One thread.
 *
 * <p>A raw snappy block or a zstd window can be as large as the output. So the output counts as
 * {@link ScratchMemory}, and a large batch may have to wait for others.
 */
@SuppressWarnings("MustBeClosedChecker") // The arenas are closed by close().
abstract class Decompressor implements AutoCloseable {
  static final int CHUNK_BYTES = 32 << 10;
  private static final Set<Compression> WARNED = ConcurrentHashMap.newKeySet();

  /** The compressed bytes: direct, and big-endian at first. */
  final ByteBuffer in;

  private final Compression compression;
  private final ScratchMemory scratch = ScratchMemory.open();
  private final Arena inputMemory = Arena.ofConfined();
  private Arena outputMemory = Arena.ofConfined();
  private @Nullable ByteBuffer output;
  private long totalBytes;

  Decompressor(Compression compression, ByteBuffer records) {
    this.compression = compression;
    in =
        records.isDirect()
            ? records
            : inputMemory.allocate(records.limit()).asByteBuffer().put(records).flip();
  }

  /** The next chunk from index 0 to its limit, possibly empty; null at the end. */
  abstract @Nullable ByteBuffer read() throws IOException;

  /** The next chunk that is not empty, valid until the next call; null at the end. */
  final @Nullable ByteBuffer next() throws InvalidBatchException {
    try {
      for (ByteBuffer chunk = read(); chunk != null; chunk = read()) {
        if (chunk.limit() > 0) {
          totalBytes += chunk.limit();
          admit(totalBytes);
          return chunk;
        }
      }
      return null;
    } catch (InvalidBatchException e) {
      throw e;
    } catch (BufferUnderflowException e) {
      throw new InvalidBatchException("The compressed data is truncated");
    } catch (IOException | ZstdException | LZ4Exception e) {
      throw new InvalidBatchException("Cannot decompress the batch: " + e.getMessage());
    } catch (LinkageError | SnappyError e) {
      warnOnce(compression, "its batches are refused", e);
      throw new InvalidBatchException(
          Reason.UNSUPPORTED_COMPRESSION_TYPE,
          "The broker cannot load the compression library: " + e);
    }
  }

  /** Reports that a codec's native library cannot be loaded. */
  static void warnOnce(Compression codec, String effect, Error error) {
    if (WARNED.add(codec)) {
      Throwable cause = error;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      System.getLogger(Decompressor.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Cannot load the native library of {0}, so {1}: {2}",
              codec.name().toLowerCase(Locale.ROOT),
              effect,
              cause);
    }
  }

  /** An empty buffer of at least this size, which replaces the previous one. */
  final ByteBuffer output(long bytes) throws InvalidBatchException {
    if (output == null || output.capacity() < bytes) {
      admit(bytes);
      outputMemory.close();
      outputMemory = Arena.ofConfined();
      output = outputMemory.allocate(Math.max(bytes, 1)).asByteBuffer();
    }
    return output.clear();
  }

  /** Consumes the next bytes of the input. */
  final ByteBuffer take(int bytes) {
    if (bytes < 0 || bytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer taken = in.slice(in.position(), bytes);
    in.position(in.position() + bytes);
    return taken;
  }

  private void admit(long bytes) throws InvalidBatchException {
    if (bytes > KafkaBatch.MAX_DECOMPRESSED_BYTES) {
      throw new InvalidBatchException(
          Reason.MESSAGE_TOO_LARGE,
          "The batch exceeds the limit of %d bytes after decompression"
              .formatted(KafkaBatch.MAX_DECOMPRESSED_BYTES));
    }
    scratch.require(bytes);
  }

  @Override
  public void close() {
    inputMemory.close();
    outputMemory.close();
    scratch.close();
  }
}
