package io.minikafka.kafkabatch;

import static io.minikafka.kafkabatch.KafkaBatches.around;
import static io.minikafka.kafkabatch.KafkaBatches.body;
import static io.minikafka.kafkabatch.KafkaBatches.seal;
import static io.minikafka.kafkabatch.KafkaBatches.validate;
import static io.minikafka.kafkabatch.KafkaBatches.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.minikafka.kafkabatch.InvalidBatchException.Reason;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.RecordReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class BatchValidatorTest {
  private static final SimpleRecord[] RECORDS = {
    new SimpleRecord(1000, new byte[] {1}, new byte[100_000]),
    new SimpleRecord(3000, null, new byte[0]),
    new SimpleRecord(500, new byte[0], null, new RecordHeader[] {new RecordHeader("h", null)})
  };

  private static RecordBatch decode(ByteBuffer in, int entryAt) {
    RecordBatch batch = MemoryRecords.readableRecords(KafkaBatch.unwrap(in, entryAt)).firstBatch();
    batch.ensureValid();
    return batch;
  }

  private static Reason rejection(ByteBuffer wire) {
    return assertThrows(
            InvalidBatchException.class, () -> validate(wire, KafkaBatches.ANY_TIMESTAMP, 0))
        .reason();
  }

  @ParameterizedTest
  @EnumSource
  void storesTheProducersBytesAndComputesAMissingMaxTimestamp(Compression codec)
      throws IOException {
    CheckedBatch batch =
        validate(
            seal(wire(codec, RECORDS).putLong(KafkaBatch.MAX_TIMESTAMP, -1)),
            KafkaBatches.ANY_TIMESTAMP,
            0);

    assertEquals(wire(codec, RECORDS), KafkaBatch.unwrap(batch.buffer(), batch.entriesAt()));
    assertEquals(3, batch.span());
    assertEquals(3000, batch.maxTimestamp());
    assertEquals(1, batch.firstKeyless());
  }

  @Test
  void readsRawSnappyAndLz4WithAllOptionalFields() throws IOException {
    byte[] plain = body(wire(Compression.NONE, RECORDS));
    ByteArrayOutputStream lz4 = new ByteArrayOutputStream();
    try (var out =
        new LZ4FrameOutputStream(
            lz4,
            LZ4FrameOutputStream.BLOCKSIZE.SIZE_4MB,
            plain.length,
            LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE,
            LZ4FrameOutputStream.FLG.Bits.BLOCK_CHECKSUM,
            LZ4FrameOutputStream.FLG.Bits.CONTENT_SIZE,
            LZ4FrameOutputStream.FLG.Bits.CONTENT_CHECKSUM)) {
      out.write(plain);
    }
    for (ByteBuffer wire :
        List.of(
            around(Compression.SNAPPY, 3, Snappy.compress(plain)),
            around(Compression.LZ4, 3, lz4.toByteArray()))) {
      assertEquals(3000, validate(wire, KafkaBatches.ANY_TIMESTAMP, 0).maxTimestamp());
    }
  }

  @ParameterizedTest
  @EnumSource
  void rejectsEveryTruncationAndAWrongCount(Compression codec) throws IOException {
    byte[] body = body(wire(codec, RECORDS[1], RECORDS[2]));
    for (int length = 0; length < body.length; length++) {
      assertEquals(Reason.INVALID_RECORD, rejection(around(codec, 2, Arrays.copyOf(body, length))));
      // The next batch can get the decompressor that has just failed.
      assertEquals(2, validate(around(codec, 2, body), KafkaBatches.ANY_TIMESTAMP, 0).span());
    }
    for (int count : new int[] {-1, 0, 1, 3, Integer.MAX_VALUE}) {
      assertEquals(Reason.INVALID_RECORD, rejection(around(codec, count, body)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "base offset, 7, 1, INVALID_RECORD",
    "old magic, 16, 1, INVALID_RECORD",
    "unknown magic, 16, 3, CORRUPT_MESSAGE",
    "unknown codec, 22, 5, INVALID_RECORD",
    "timestamp type, 22, 8, INVALID_TIMESTAMP",
    "control batch, 22, 32, INVALID_RECORD",
    "last offset delta, 26, 9, INVALID_RECORD",
    "producer id without a sequence, 43, 0, INVALID_RECORD",
    "offset delta, 64, 2, INVALID_RECORD"
  })
  void rejectsAnInvalidField(String field, int at, byte value, Reason expected) {
    assertEquals(
        expected, rejection(seal(wire(Compression.NONE, RECORDS[1]).put(at, value))), field);
  }

  @Test
  void rejectsAChecksumMismatch() {
    assertEquals(
        Reason.CORRUPT_MESSAGE, rejection(wire(Compression.NONE, RECORDS).put(99, (byte) 1)));
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void limitsTheDecompressedSizeOfABatchAndOfARecord(Compression codec) {
    SimpleRecord[] many = new SimpleRecord[64];
    Arrays.fill(many, new SimpleRecord(new byte[1 << 20]));
    assertEquals(Reason.MESSAGE_TOO_LARGE, rejection(wire(codec, many)));
    assertEquals(
        Reason.MESSAGE_TOO_LARGE, rejection(wire(codec, new SimpleRecord(new byte[16 << 20]))));
  }

  @ParameterizedTest
  @EnumSource
  void heapUseGrowsWithNeitherRecordCountNorRecordSize(Compression codec) throws IOException {
    SimpleRecord[] many = new SimpleRecord[100_000];
    Arrays.fill(many, RECORDS[2]);
    many[0] = new SimpleRecord(new byte[8 << 20]);
    CheckedBatch batch = KafkaBatches.checked(codec, many);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    BatchValidator.validate(
        batch.buffer(),
        KafkaBatch.PREFIX_BYTES,
        batch.bytes() - KafkaBatch.PREFIX_BYTES,
        KafkaBatches.ANY_TIMESTAMP,
        0,
        false,
        null);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertTrue(allocated < many.length, allocated + " bytes");
  }

  @Test
  void timestampLimitsAreInclusiveAndNameTheRecord() throws IOException {
    ByteBuffer wire = wire(Compression.LZ4, RECORDS);
    validate(wire, new TimestampPolicy(false, 500, 2000), 1000);

    assertEquals(
        2,
        assertThrows(
                InvalidBatchException.class,
                () -> validate(wire, new TimestampPolicy(false, 499, 2000), 1000))
            .recordIndexes()
            .findFirst()
            .orElseThrow());
    assertEquals(
        1,
        assertThrows(
                InvalidBatchException.class,
                () -> validate(wire, new TimestampPolicy(false, 500, 1999), 1000))
            .recordIndexes()
            .findFirst()
            .orElseThrow());
  }

  @Test
  void onlyAScheduleRefusesARecordWithoutATimestamp() throws IOException {
    ByteBuffer wire = wire(Compression.LZ4, new SimpleRecord(-1, new byte[1], new byte[1]));
    validate(wire, new TimestampPolicy(false, 500, 500), 1000);

    var schedule = new TimestampPolicy(false, 500, 500, true);
    var error = assertThrows(InvalidBatchException.class, () -> validate(wire, schedule, 1000));
    assertEquals(Reason.INVALID_TIMESTAMP, error.reason());
  }

  @Test
  void logAppendTimeIsSeenByKafkaAndNativeReaders() throws IOException {
    CheckedBatch batch =
        validate(wire(Compression.ZSTD, RECORDS), new TimestampPolicy(true, 0, 0), 77);

    RecordBatch stored = decode(batch.buffer(), batch.entriesAt());
    assertEquals(TimestampType.LOG_APPEND_TIME, stored.timestampType());
    assertEquals(77, stored.iterator().next().timestamp());
    assertEquals(
        77, new RecordReader(KafkaBatches.expand(batch.buffer(), 1, 1), 1).next().timestamp());
  }

  @ParameterizedTest
  @EnumSource
  void kafkaClientsReadAFilteredBatch(Compression codec) throws IOException {
    CheckedBatch batch =
        KafkaBatches.checked(codec, RECORDS[0], RECORDS[1], RECORDS[2], RECORDS[1]);
    try (OutputBuffer out = new OutputBuffer(0)) {
      BatchFilter.retain(
          batch.buffer(), batch.entriesAt(), BitSet.valueOf(new byte[] {0b101}), out);

      RecordBatch filtered = decode(KafkaBatches.toHeap(out), 0);
      Map<Long, SimpleRecord> left = new HashMap<>();
      filtered.forEach(record -> left.put(record.offset(), new SimpleRecord(record)));
      assertEquals(Map.of(0L, RECORDS[0], 2L, RECORDS[2]), left);
      assertEquals(codec.name(), filtered.compressionType().name());
      assertEquals(3, filtered.lastOffset());
      assertEquals(1000, filtered.maxTimestamp());
    }
  }
}
