package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.kafkabatch.ImportedBatches;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.kafkabatch.SourceBatches;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordReader;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/**
 * Two importers append gaps and sparse batches through kills and power failures, while compaction
 * runs in half of the seeds. The log must always be a prefix of the source, without corruption.
 */
@Scaled
@Extended
class ImportCrashTest {
  @Test
  void everyCrashLeavesAPrefixWithAllThatWasAcknowledged() {
    Seeds.each(Scale.of(15, 400), seed -> new Run(seed, Stack.local(), 0).verify());
  }

  @Test
  void everyFailoverLeavesAPrefixWithAllThatWasAcknowledged() {
    Seeds.each(Scale.of(4, 80), seed -> new Run(seed, new ClusterStack(), 0).verify());
  }

  @Test
  void aTornBatchThatClaimsToBeDurableIsFound() {
    var failure =
        assertThrows(
            AssertionError.class,
            () ->
                LongStream.range(0, 40)
                    .forEach(
                        seed -> new Run(seed, Stack.local(), BatchMarker.FLAG_IMPORTED).verify()));
    assertTrue(failure.getMessage().contains("corruption"), failure.getMessage());
  }

  private static final class Run {
    final Random random;
    final ProducerFixture log;
    final int omittedFlag;
    final String context;

    /** By base offset; each spans five offsets. */
    final NavigableMap<Long, MemoryRecords> batches = new TreeMap<>();

    final NavigableSet<Long> records = new TreeSet<>();
    long acknowledged;

    Run(long seed, Stack stack, int omittedFlag) {
      this.random = new Random(seed);
      this.omittedFlag = omittedFlag;
      this.context = "seed " + seed;
      this.log =
          new ProducerFixture(
              seed,
              seed % 3 == 0 ? FlushPolicy.NONE : FlushPolicy.COMMIT,
              seed % 2 == 0 ? CleanupPolicy.COMPACT : CleanupPolicy.DELETE,
              -1);
      log.stack = stack;
      long base = 0;
      for (int i = 0; i < 600; i++) {
        base += random.nextInt(40) == 0 ? 3L << 30 : random.nextInt(3);
        long[] offsets = random.longs(4, base, base + 5).sorted().distinct().toArray();
        batches.put(base, SourceBatches.sparse("none", base, base + 4, offsets));
        LongStream.of(offsets).forEach(records::add);
        base += 5;
      }
    }

    void verify() {
      try {
        for (int life = 0; life < 12; life++) {
          live();
        }
        log.start();
        check();
        assertTrue(acknowledged > 0, context);
      } catch (IOException e) {
        throw new UncheckedIOException(context, e);
      }
    }

    void live() throws IOException {
      log.disk.stopBefore(Long.MAX_VALUE);
      log.start();
      check();
      log.disk.stopBefore(log.disk.operations() + random.nextInt(120));
      try {
        for (int steps = random.nextInt(60); steps > 0 && !log.disk.isOff(); steps--) {
          if (random.nextInt(3) == 0) {
            // Queued appends make this end stale, as a second importer or a retry would.
            append(log.partition.snapshot().end());
          } else {
            log.clock.advance(random.nextInt(1000));
            log.process.step();
          }
        }
      } catch (PowerOff expected) {
        // The crash under test.
      }
      log.crash(random.nextInt(4) > 0);
    }

    void append(long from) throws IOException {
      long limit = from + ImportRange.MAX_SPAN;
      var some =
          batches.subMap(from, limit - 4).entrySet().stream().limit(1 + random.nextInt(4)).toList();
      long next = batches.ceilingKey(some.isEmpty() ? from : some.getLast().getKey() + 1);
      long to = Math.min(limit, next);
      MemoryRecords bytes =
          SourceBatches.concat(
              some.stream().map(batch -> batch.getValue()).toArray(MemoryRecords[]::new));
      var imported = new ImportedBatches(bytes.buffer(), new ImportRange(from, to, 0, 1));
      ByteBuffer out = ByteBuffer.allocate(imported.storedBytes()).order(ByteOrder.LITTLE_ENDIAN);
      List<CheckedBatch> stored = imported.store(out);
      for (CheckedBatch batch : stored) {
        out.putInt(
            batch.markerAt() + Entry.KWORD, Entry.kword(out, batch.markerAt()) & ~omittedFlag);
      }
      var _ =
          log.partition.appendAt(
              from,
              stored,
              refused -> {
                if (refused.isEmpty() && !log.disk.isOff()) {
                  acknowledged = Math.max(acknowledged, to);
                }
              });
    }

    void check() throws IOException {
      String corruption = context + ": corruption";
      assertEquals("", log.partition.snapshot().offline(), corruption);
      assertEquals(List.of(), log.partition.maintenance().damage(), corruption);
      long end = log.partition.snapshot().end();
      assertTrue(end >= acknowledged, context + ": acknowledged offsets are lost");
      List<Long> found = new ArrayList<>();
      for (long offset = 0; offset < end; ) {
        var read = (ReadResult.Entries) log.partition.read(offset, 4096, true);
        ByteBuffer entries = Blobs.take(read.blob()).order(ByteOrder.LITTLE_ENDIAN);
        var reader = new RecordReader(KafkaBatches.expand(entries, offset, 1 << 20), offset);
        for (var record = reader.next(); record != null; record = reader.next()) {
          assertEquals(record.offset(), record.timestamp(), context);
          found.add(record.offset());
        }
        offset = read.nextOffset();
      }
      assertEquals(List.copyOf(records.headSet(end)), found, context);
    }
  }
}
