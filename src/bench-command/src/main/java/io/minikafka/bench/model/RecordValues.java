package io.minikafka.bench.model;

import io.minikafka.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;

/**
 * Creates the records that benchmarks send. Their values are random bytes, which do not compress.
 */
public final class RecordValues {
  private static final long SEED = 20260926;

  private RecordValues() {}

  public static byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(SEED).nextBytes(value);
    return value;
  }

  /** Returns such bytes in a direct buffer, ready to be written to a socket or a file. */
  public static ByteBuffer direct(int bytes) {
    return ByteBuffer.allocateDirect(bytes).put(value(bytes)).flip();
  }

  public static BatchBuilder batch(int records, int recordBytes, long timestampMs) {
    BatchBuilder batch = new BatchBuilder(1 << 10);
    byte[] value = value(recordBytes);
    for (int i = 0; i < records; i++) {
      batch.append(timestampMs, null, value, List.of());
    }
    return batch;
  }

  /** Bytes of one record on the wire and on disk. */
  public static long entryBytes(int recordBytes) {
    return BatchBuilder.entryBytes(null, new byte[recordBytes], List.of());
  }

  /**
   * A distinct key for each sequence number, scrambled so that every partitioner sees random keys.
   */
  public static byte[] key(long sequence) {
    return ByteBuffer.allocate(Long.BYTES).putLong(sequence * 0x9E3779B97F4A7C15L).array();
  }
}
