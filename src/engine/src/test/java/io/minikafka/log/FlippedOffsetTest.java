package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.LogCheck.Finding;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A record of a compacted batch that carries the offset of one that is gone: its offset still lies
 * between those of its neighbours, and every checksum of an entry is right.
 */
class FlippedOffsetTest {
  /** Of the batch, which has offsets 0 to 4; 1 and 3 are left. */
  private static final ReadResult.Damaged BATCH = new ReadResult.Damaged(0, 5);

  private static final int COMPACTED = BatchMarker.FLAG_COMPACTED | BatchMarker.FLAG_HOLES_BOUND;

  @TempDir Path data;
  private KeyedLog log;

  @BeforeEach
  void compacted() throws IOException {
    log = new KeyedLog(data);
    log.append("a=1", "b=1", "a=2", "c=1", "a=3").append("a=4").compact();
    assertEquals(List.of(1L, 3L), List.copyOf(log.read().headMap(5L).keySet()));
  }

  @AfterEach
  void close() throws IOException {
    log.bench.close();
  }

  /** The record at offset 3 gets another. */
  private void flip(int offset) throws IOException {
    Path file = log.bench.logFile(0);
    ByteBuffer in = read(file);
    int second = BatchMarker.BYTES + Entry.bytes(in, BatchMarker.BYTES);
    assertEquals(3, Entry.offset(in, second));
    write(file, in.putLong(second, offset));
  }

  private static ByteBuffer read(Path file) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static void write(Path file, ByteBuffer content) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(content.array());
    }
  }

  private ReadResult readAt(long offset) throws IOException {
    return log.store.read(offset, 1 << 20, true, log.store.snapshot().end());
  }

  @Test
  void aRecoveryScanReportsACorruptOffset() throws IOException {
    flip(2);

    log.restartWithoutCheckpoint();

    assertEquals(BATCH, readAt(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void verificationReportsACorruptOffsetOfAnyValue(int offset) throws IOException {
    flip(offset);

    List<Finding> found = RepairRig.verified(log.store);

    assertEquals(1, found.size());
    Finding.Damaged damaged = assertInstanceOf(Finding.Damaged.class, found.getFirst());
    assertEquals(List.of(0L, 5L), List.of(damaged.range().from(), damaged.range().to()));
  }

  @Test
  void compactionReportsACorruptOffsetAndLeavesTheSegmentUnchanged() throws IOException {
    flip(2);
    ByteBuffer before = read(log.bench.logFile(0));

    log.append("b=2").compact();

    assertEquals(before, read(log.bench.logFile(0)));
    assertEquals(BATCH, readAt(1));
  }

  @Test
  void aBatchCompactedBeforeHolesWereHashedIsValid() throws IOException {
    holesDoNotCount();

    List<Finding> found = RepairRig.verified(log.store);

    assertEquals(List.of(), found);
  }

  @Test
  void anOldCompactedBatchHashesItsHolesOnceItLosesAnotherRecord() throws IOException {
    holesDoNotCount();

    log.append("b=2").compact();

    assertEquals(List.of(3L), List.copyOf(log.read().headMap(5L).keySet()));
    assertEquals(COMPACTED, BatchMarker.read(read(log.bench.logFile(0)), 0).flags());
  }

  /** The marker becomes one as compaction wrote it before there was the flag. */
  private void holesDoNotCount() throws IOException {
    Path file = log.bench.logFile(0);
    ByteBuffer in = read(file);
    assertEquals(COMPACTED, BatchMarker.read(in, 0).flags());
    in.putInt(Entry.KWORD, Entry.kwordOf(Entry.KIND_MARKER, BatchMarker.FLAG_COMPACTED));
    int limit = BatchMarker.BYTES + in.getInt(BatchMarker.ENTRIES_BYTES);
    long hash = EntriesHash.start(in.getInt(BatchMarker.SPAN));
    for (int at = BatchMarker.BYTES; at < limit; at += Entry.bytes(in, at)) {
      hash = EntriesHash.add(hash, in.getLong(at + Entry.LENGTH));
    }
    in.putInt(BatchMarker.ENTRIES_HASH, EntriesHash.finish(hash));
    Entry.stampChecksum(in, 0);
    write(file, in);
  }
}
