package io.minikafka.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.kafkabatch.BatchValidator;
import io.minikafka.kafkabatch.InvalidBatchException;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.kafkabatch.TimestampPolicy;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The short path for plain Kafka batches must never change what a fetch returns. */
class EntryVerifierTest {
  private static final long HASH = 7;
  private static final long FIRST = 100;
  private static final int BATCHES = 3;
  private static final SimpleRecord RECORD = new SimpleRecord(0, new byte[5]);
  private static final MemoryRecords WIRE =
      MemoryRecords.withRecords(Compression.NONE, RECORD, RECORD);
  private static final int BYTES = KafkaBatch.PREFIX_BYTES + WIRE.sizeInBytes();

  private final ByteBuffer log =
      ByteBuffer.allocate(BATCHES * BYTES).order(ByteOrder.LITTLE_ENDIAN);

  @BeforeEach
  void storeBatches() throws InvalidBatchException {
    var timestamps = new TimestampPolicy(false, 1, 1);
    for (int i = 0; i < BATCHES; i++) {
      int wireAt = i * BYTES + KafkaBatch.PREFIX_BYTES;
      log.put(wireAt, WIRE.buffer(), 0, WIRE.sizeInBytes());
      BatchValidator.validate(log, wireAt, WIRE.sizeInBytes(), timestamps, 0, false, null);
      BatchMarker.stamp(log, i * BYTES, FIRST + 2L * i, 1, 0, 0, HASH);
      log.putLong(i * BYTES + BatchMarker.BYTES, FIRST + 2L * i);
    }
  }

  @Test
  void acceptsIntactBatchesOfItsOwnPartition() {
    var verifier = new EntryVerifier(log, HASH, FIRST);
    for (int i = 0; i < BATCHES; i++) {
      assertTrue(verifier.acceptPlainKafkaBatch(i * BYTES));
    }
    assertFalse(new EntryVerifier(log, HASH + 1, FIRST).acceptPlainKafkaBatch(0));
  }

  @Test
  void bothPathsAgreeOnEveryFlippedBit() {
    for (int bit = 0; bit < 8 * log.limit(); bit++) {
      byte intact = log.get(bit / 8);
      log.put(bit / 8, (byte) (intact ^ (1 << (bit % 8))));
      assertPathsAgree("bit " + bit);
      log.put(bit / 8, intact);
    }
  }

  @Test
  void bothPathsAgreeOnEveryLength() {
    for (int length = 0; length <= log.capacity(); length++) {
      log.limit(length);
      assertPathsAgree("length " + length);
    }
  }

  private void assertPathsAgree(String what) {
    for (long from = FIRST - 1; from <= FIRST + 2; from++) {
      assertEquals(outcome(from, false), outcome(from, true), what + ", from " + from);
    }
  }

  private String outcome(long from, boolean shortPath) {
    var verifier = new EntryVerifier(log, HASH, from);
    int at = 0;
    while (shortPath && verifier.acceptPlainKafkaBatch(at)) {
      at += BYTES;
    }
    try {
      return "up to " + verifier.verifiedEnd(at);
    } catch (CorruptEntryException e) {
      return e.toString();
    }
  }
}
