package io.minikafka.frontend.nativeprotocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.broker.HeapPool;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Bytes;
import io.minikafka.golden.HexText;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class V0ConversionTest {
  private final ByteBuffer batch;
  private final long base;

  V0ConversionTest() throws IOException {
    batch = ByteBuffer.wrap(HexText.golden("batch-compacted")).order(ByteOrder.LITTLE_ENDIAN);
    base = batch.getLong(BatchMarker.BASE_OFFSET);
  }

  private BufferPool.Loan converted() throws IOException {
    long hash = batch.getLong(BatchMarker.PARTITION_HASH);
    return V0Conversion.convert(Bytes.of(batch.duplicate()), hash, base, new HeapPool());
  }

  /** Its reader sees no marker and could not tell. */
  @Test
  void aCorruptOffsetInsideACompactedBatchFailsTheConversion() throws IOException {
    assertEquals(batch.getLong(BatchMarker.BYTES), Entry.offset(converted().buffer(), 0));
    batch.putLong(BatchMarker.BYTES, base);

    assertEquals(base, assertThrows(CorruptEntryException.class, this::converted).offset());
  }
}
