package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.file.OffsetRange;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One bit of a log that is being served turns over. Whoever then reads all of it, as a client does,
 * gets each record as it was written or is told that it is damaged.
 */
@Extended
class FlippedBitTest {
  private static final int SEEDS = 150;

  @TempDir Path data;

  @Test
  void noFlippedBitLosesARecordSilently() throws IOException {
    for (long seed = 1; seed <= SEEDS; seed++) {
      flipOne(seed);
    }
  }

  private void flipOne(long seed) throws IOException {
    Random random = new Random(seed);
    KeyedLog log = new KeyedLog(data.resolve("" + seed));
    try (LogBench bench = log.bench) {
      for (int round = 0; round <= random.nextInt(3); round++) {
        for (int batch = 0; batch < 3 + random.nextInt(12); batch++) {
          log.append(records(random));
        }
        log.compact();
      }
      NavigableMap<Long, String> written = log.read();
      List<Long> bases = bench.bases();
      flip(bench.logFile(bases.get(random.nextInt(bases.size()))), random);

      Reader reader = new Reader(log, List.of(1, 100, 700, LogBench.MIB).get(random.nextInt(4)));
      reader.readAll();

      reader.damage.forEach(range -> written.subMap(range.from(), range.to()).clear());
      reader.damage.forEach(range -> reader.records.subMap(range.from(), range.to()).clear());
      assertEquals(written, reader.records, "seed " + seed);
    }
  }

  private static String[] records(Random random) {
    String[] records = new String[1 + random.nextInt(7)];
    for (int i = 0; i < records.length; i++) {
      records[i] = "k" + random.nextInt(12) + "=" + "v".repeat(random.nextInt(40));
    }
    return records;
  }

  /** Half of the flips hit the fields before the payload, which no checksum covers. */
  private static void flip(Path file, Random random) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    if (in.limit() == 0) {
      return;
    }
    int at = random.nextInt(in.limit());
    if (random.nextBoolean()) {
      List<Integer> entries = new ArrayList<>();
      for (int next = 0; next < in.limit(); next += Entry.bytes(in, next)) {
        entries.add(next);
      }
      at = entries.get(random.nextInt(entries.size())) + random.nextInt(Entry.HEADER_BYTES);
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(at);
      out.write(in.get(at) ^ 1 << random.nextInt(8));
    }
  }

  /** Reads like a client: what is not good it asks for once more, one entry of it. */
  private static final class Reader {
    private final KeyedLog log;
    private final int maxBytes;
    private final NavigableMap<Long, String> records = new TreeMap<>();
    private final List<OffsetRange> damage = new ArrayList<>();
    private long next;
    private long batchEnd = Long.MAX_VALUE;

    Reader(KeyedLog log, int maxBytes) {
      this.log = log;
      this.maxBytes = maxBytes;
    }

    void readAll() throws IOException {
      long end = log.store.snapshot().end();
      boolean doubts = false;
      while (next < end) {
        switch (log.store.read(next, doubts ? 1 : maxBytes, true, end)) {
          case ReadResult.Damaged(long from, long to) -> {
            damage.add(new OffsetRange(from, to));
            next = to;
            batchEnd = Long.MAX_VALUE;
            doubts = false;
          }
          case ReadResult.Entries entries -> doubts = !take(LogBench.bytes(entries), doubts);
          case ReadResult other -> throw new AssertionError("at %d: %s".formatted(next, other));
        }
      }
    }

    /**
     * @return false if it is not good
     */
    private boolean take(ByteBuffer in, boolean doubted) {
      RecordReader reader = new RecordReader(in, next, batchEnd, RecordReader.LostOffsets.IGNORED);
      try {
        for (RecordView view = reader.next(); view != null; view = reader.next()) {
          records.put(view.offset(), KeyedLog.text(view));
        }
      } catch (CorruptEntryException e) {
        assertTrue(!doubted, () -> "once more: " + e.getMessage());
        next = e.offset();
        batchEnd = Long.MAX_VALUE;
        records.tailMap(next).clear();
        return false;
      }
      int marker = reader.markerAt();
      if (marker >= 0) {
        batchEnd =
            in.getLong(marker + BatchMarker.BASE_OFFSET) + in.getInt(marker + BatchMarker.SPAN);
      }
      assertTrue(reader.nextOffset() > next, () -> "no way to get on at " + next);
      next = reader.nextOffset();
      return true;
    }
  }
}
