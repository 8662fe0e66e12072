package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a reader gets at an offset that no record has, or seems to have. */
class MissingOffsetsTest {
  @TempDir Path data;

  /** Turns a bit of the first record that has an offset. */
  private static void flip(Path file, long offset, int at, int bit) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    int record = 0;
    while (BatchMarker.isMarker(in, record) || Entry.offset(in, record) != offset) {
      record += Entry.bytes(in, record);
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(record + at);
      out.write(in.get(record + at) ^ bit);
    }
  }

  private static ReadResult read(PartitionStore store, long offset, int maxBytes)
      throws IOException {
    return store.read(offset, maxBytes, true, store.snapshot().end());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200, LogBench.MIB})
  void aCorruptOffsetIsNotMistakenForAHole(int maxBytes) throws IOException {
    try (LogBench bench = new LogBench(data)) {
      PartitionStore store = bench.open();
      for (int i = 0; i < 10; i++) {
        bench.append(store, 10, 100);
      }
      flip(bench.logFile(0), 15, 0, 64);

      assertEquals(Optional.empty(), store.readHere(15, maxBytes, true, 100));
      assertEquals(new ReadResult.Damaged(10, 20), read(store, 15, maxBytes));
      assertEquals(100, ((ReadResult.Entries) read(store, 20, LogBench.MIB)).nextOffset());
    }
  }

  @Test
  void aSingleEntryReadOfACorruptCompactedBatchReportsCorruption() throws IOException {
    KeyedLog log = new KeyedLog(data);
    log.append("a=1", "b=1", "a=2", "c=1", "a=3").append("a=4").compact();
    flip(log.bench.logFile(0), 1, 0, 1 << 1);

    assertEquals(new ReadResult.Damaged(0, 5), read(log.store, 0, 1));
    log.bench.close();
  }

  @Test
  void aReadPastTheLastRecordOfACompactedBatchReportsCorruptionInTheNext() throws IOException {
    KeyedLog log = new KeyedLog(data);
    log.append("a=1", "b=1", "b=2").append("c=1", "d=1").append("b=3").compact();
    assertEquals(List.of(0L, 3L, 4L, 5L), List.copyOf(log.read().headMap(6L).keySet()));
    flip(log.bench.logFile(0), 4, Entry.BODY, 1);
    ReadResult damaged = new ReadResult.Damaged(3, 5);
    assertEquals(damaged, read(log.store, 4, 1));

    assertEquals(damaged, read(log.store, 1, LogBench.MIB));
    assertEquals(damaged, read(log.store, 2, 1));
    assertEquals(Optional.of(damaged), log.store.readHere(1, LogBench.MIB, true, 6));
    assertEquals(3, ((ReadResult.Entries) read(log.store, 0, LogBench.MIB)).nextOffset());
    log.bench.close();
  }

  @Test
  void aReadAtACompactedOffsetReturnsTheNextRecord() throws IOException {
    KeyedLog log = new KeyedLog(data);
    log.append("a=1", "b=1", "b=2", "c=1", "b=3").append("d=1").append("b=4").compact();

    for (long offset : List.of(1L, 2L, 4L)) {
      assertEquals(
          log.read().tailMap(offset), KeyedLog.read(log.store, offset, LogBench.MIB), "" + offset);
    }
    log.bench.close();
  }
}
