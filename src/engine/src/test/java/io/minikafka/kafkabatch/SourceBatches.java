package io.minikafka.kafkabatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Batches as Kafka serves them, with their own offsets and the holes of compaction. */
public final class SourceBatches {
  private SourceBatches() {}

  /** A record's key is "k" and its offset, its value is "v", and its timestamp is its offset. */
  public static MemoryRecords sparse(String codec, long base, long last, long... offsets) {
    var builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(256),
            Compression.of(codec).build(),
            TimestampType.CREATE_TIME,
            base);
    builder.setProducerState(7, (short) 3, 40, true);
    for (long offset : offsets) {
      builder.appendWithOffset(offset, offset, ("k" + offset).getBytes(UTF_8), new byte[] {'v'});
    }
    builder.overrideLastOffset(last);
    return builder.build();
  }

  public static MemoryRecords concat(MemoryRecords... parts) {
    ByteBuffer all =
        ByteBuffer.allocate(Stream.of(parts).mapToInt(MemoryRecords::sizeInBytes).sum());
    Stream.of(parts).forEach(part -> all.put(part.buffer()));
    return MemoryRecords.readableRecords(all.flip());
  }
}
