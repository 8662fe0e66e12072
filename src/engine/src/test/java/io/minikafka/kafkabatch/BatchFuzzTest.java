package io.minikafka.kafkabatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.minikafka.codec.Bytes;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Fuzz;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays its seeds in every build; fuzzes when JAZZER_FUZZ=1 is set. */
@Extended
class BatchFuzzTest {
  static Stream<byte[]> seeds() {
    SimpleRecord plain = new SimpleRecord(5, new byte[] {1}, new byte[40]);
    SimpleRecord tombstone =
        new SimpleRecord(
            3, new byte[0], null, new RecordHeader[] {new RecordHeader("h", new byte[2])});
    return Stream.of(Compression.values())
        .map(codec -> Bytes.of(KafkaBatches.wire(codec, plain, tombstone)).toArray());
  }

  @Fuzz
  @MethodSource("seeds")
  @FuzzTest(maxDuration = "30s")
  void fuzz(byte[] input) throws IOException {
    anAcceptedBatchReadsTheSameInBothProtocols(input);
  }

  /** A batch that is accepted but unreadable would block every consumer of its partition. */
  @MethodSource("seeds")
  @ParameterizedTest
  void anAcceptedBatchReadsTheSameInBothProtocols(byte[] input) throws IOException {
    ByteBuffer wire = ByteBuffer.wrap(input == null ? new byte[0] : input.clone());
    CheckedBatch batch;
    try {
      batch =
          KafkaBatches.validate(
              wire.limit() < KafkaBatch.RECORDS ? wire : KafkaBatches.seal(wire),
              KafkaBatches.ANY_TIMESTAMP,
              0);
    } catch (InvalidBatchException rejected) {
      assertNotEquals(InvalidBatchException.Reason.UNSUPPORTED_COMPRESSION_TYPE, rejected.reason());
      return;
    }
    RecordReader expanded =
        new RecordReader(KafkaBatches.expand(batch.buffer(), 0, Integer.MAX_VALUE), 0);
    for (var expected :
        MemoryRecords.readableRecords(KafkaBatch.unwrap(batch.buffer(), batch.entriesAt()))
            .records()) {
      RecordView actual = expanded.next();
      assertEquals(expected.offset(), actual.offset());
      assertEquals(expected.timestamp(), actual.timestamp());
      assertEquals(expected.key(), actual.key().map(Bytes::buffer).orElse(null));
      assertEquals(expected.value(), actual.value().map(Bytes::buffer).orElse(null));
      assertEquals(expected.headers().length, actual.headers().size());
    }
    assertNull(expanded.next());
  }
}
