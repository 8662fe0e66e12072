package io.minikafka.log;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.codec.Blob;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.offload.BucketSetup;
import io.minikafka.log.retention.RetentionMonitor;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.StampedBatch;
import io.minikafka.partition.StoreSettings;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import io.minikafka.record.PartitionHash;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A data directory, on a real disk if none is given, with clock, timers and executors moved by
 * hand.
 */
public final class LogBench implements AutoCloseable {
  public static final PartitionId ID = new PartitionId(new UUID(7, 8), 0);
  public static final int MIB = 1 << 20;

  public final Path data;
  public final WatchedDisk disk;
  public final HandTimers timers = new HandTimers();
  public final HandExecutor worker = new HandExecutor();
  public final HandExecutor forcers = new HandExecutor();
  public final List<String> fatal = new ArrayList<>();
  public EngineObserver observer = EngineObserver.NONE;
  public DirectorySettings settings = new DirectorySettingsBuilder().build();
  public long millis = 1_000_000;

  /** Whose marks batches carry. */
  public PartitionId writeAs = ID;

  public LogDirectory directory;

  /** For the next {@link #openDirectory}. */
  public Optional<BucketSetup> bucket;

  public LogBench(Path data) throws IOException {
    this(data, new LocalDisk());
  }

  public LogBench(Path data, Disk below) throws IOException {
    this(data, below, Optional.empty());
  }

  public LogBench(Path data, Disk below, Optional<BucketSetup> bucket) throws IOException {
    this.bucket = bucket;
    this.data = data;
    this.disk = new WatchedDisk(below);
    this.directory = openDirectory();
  }

  public static StoreSettings storeSettings() {
    return new StoreSettings(MIB, Long.MAX_VALUE, 4096, -1, -1, FlushPolicy.COMMIT, 1000);
  }

  /** Small segments, so that rolls come soon. */
  public static StoreSettings segments(int segmentBytes) {
    StoreSettings d = storeSettings();
    return new StoreSettings(
        segmentBytes,
        d.segmentMs(),
        d.indexIntervalBytes(),
        d.retentionBytes(),
        d.retentionMs(),
        d.flushPolicy(),
        d.flushIntervalMs());
  }

  public static StoreSettings retention(int segmentBytes, long retentionBytes, long retentionMs) {
    StoreSettings d = segments(segmentBytes);
    return new StoreSettings(
        segmentBytes,
        d.segmentMs(),
        d.indexIntervalBytes(),
        retentionBytes,
        retentionMs,
        d.flushPolicy(),
        d.flushIntervalMs());
  }

  public static StoreSettings flush(FlushPolicy policy, long intervalMs) {
    StoreSettings d = storeSettings();
    return new StoreSettings(
        d.segmentBytes(),
        d.segmentMs(),
        d.indexIntervalBytes(),
        d.retentionBytes(),
        d.retentionMs(),
        policy,
        intervalMs);
  }

  public static StoreSettings segmentMs(long segmentMs, long retentionMs) {
    StoreSettings d = storeSettings();
    return new StoreSettings(
        d.segmentBytes(),
        segmentMs,
        d.indexIntervalBytes(),
        d.retentionBytes(),
        retentionMs,
        d.flushPolicy(),
        d.flushIntervalMs());
  }

  public LogDirectory openDirectory() throws IOException {
    return LogDirectory.open(
        data,
        settings,
        new LogDirectory.Dependencies(
            disk,
            () -> Instant.ofEpochMilli(millis),
            timers,
            worker,
            forcers,
            observer,
            fatal::add),
        bucket);
  }

  public PartitionStore open(StoreSettings storeSettings) throws IOException {
    return directory.open(ID, storeSettings);
  }

  /** Turns on the holds of the clock and of the history. */
  public void startHolds(OptionalLong historyMs) {
    directory
        .retention()
        .start(
            new RetentionMonitor.Settings(storeSettings(), historyMs),
            (_, _) -> Optional.empty(),
            _ -> Optional.of("topic"));
  }

  public PartitionStore open() throws IOException {
    return open(storeSettings());
  }

  /** Closes the store and the directory and opens the directory again. */
  public void restart(PartitionStore store) throws IOException {
    store.close();
    directory.close();
    directory = openDirectory();
  }

  /** Reopens the directory with other limits; no log may be open. */
  LogBench limited(long indexBytes, long compactionBytes, long reservedDiskBytes)
      throws IOException {
    directory.close();
    settings =
        new DirectorySettingsBuilder()
            .indexCacheBytes(indexBytes)
            .compactionMemoryBytes(compactionBytes)
            .reservedDiskBytes(reservedDiskBytes)
            .build();
    directory = openDirectory();
    return this;
  }

  public Path partition() {
    return LogFiles.partition(data, ID);
  }

  public Path logFile(long base) {
    return LogFiles.log(partition(), base);
  }

  /** Base offsets of the segments on disk, oldest first. */
  public List<Long> bases() throws IOException {
    return disk.list(partition()).stream()
        .map(name -> LogFiles.baseOffset(name, LogFiles.LOG))
        .filter(OptionalLong::isPresent)
        .map(OptionalLong::getAsLong)
        .toList();
  }

  /** Bytes of all segments on disk. */
  public long bytesOnDisk() throws IOException {
    long bytes = 0;
    for (long base : bases()) {
      bytes += disk.size(logFile(base));
    }
    return bytes;
  }

  /** Like {@link #advanceMs}, in steps that do not look like a jump of the wall clock. */
  public void runMs(long ms) {
    for (long left = ms; left > 0; left -= 10_000) {
      advanceMs(Math.min(left, 10_000));
    }
  }

  /** Time passes on both clocks; what is due runs. */
  public void advanceMs(long ms) {
    millis += ms;
    timers.advanceMs(ms);
  }

  /** A batch of records of so many bytes each that follows the end of the log. */
  public StampedBatch batch(PartitionStore store, long baseOffset, int records, int valueBytes) {
    String[] values = new String[records];
    for (int i = 0; i < records; i++) {
      values[i] = text(baseOffset + i, valueBytes);
    }
    return batch(store, baseOffset, values);
  }

  /** The value of a record that knows its offset. */
  static String text(long offset, int bytes) {
    String number = Long.toString(offset) + ";";
    return number.repeat(bytes / number.length() + 1).substring(0, bytes);
  }

  public StampedBatch batch(PartitionStore store, long baseOffset, String... values) {
    BatchBuilder builder = new BatchBuilder(64);
    for (String value : values) {
      builder.append(millis, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    return stamped(store, baseOffset, builder);
  }

  public StampedBatch stamped(PartitionStore store, long baseOffset, BatchBuilder builder) {
    ByteBuffer version1 = builder.version1();
    ByteBuffer buffer = ByteBuffer.allocate(version1.remaining()).order(ByteOrder.LITTLE_ENDIAN);
    buffer.put(version1).flip();
    BatchMarker produced = BatchMarker.read(buffer, 0);
    long offset = baseOffset;
    for (int at = BatchMarker.BYTES; at < buffer.limit(); at += Entry.bytes(buffer, at)) {
      buffer.putLong(at, offset++);
    }
    PartitionStore.Snapshot now = store.snapshot();
    long appendTime = Math.max(millis, now.lastAppendTime());
    BatchMarker.stamp(
        buffer, 0, baseOffset, now.epoch(), appendTime, now.durable(), PartitionHash.of(writeAs));
    return new StampedBatch(
        buffer,
        0,
        buffer.limit(),
        baseOffset,
        produced.span(),
        produced.maxTimestamp(),
        appendTime);
  }

  /** Appends one batch of so many records of so many bytes each. */
  public void append(PartitionStore store, int records, int valueBytes) throws IOException {
    store.append(List.of(batch(store, store.snapshot().end(), records, valueBytes)));
  }

  public void append(PartitionStore store, String... values) throws IOException {
    store.append(List.of(batch(store, store.snapshot().end(), values)));
  }

  /** One answer's entries, as they would arrive. */
  public static ByteBuffer bytes(ReadResult result) throws IOException {
    Blob blob = ((ReadResult.Entries) result).blob();
    ByteBuffer copy = ByteBuffer.allocate(blob.length()).order(ByteOrder.LITTLE_ENDIAN);
    blob.copyTo(copy);
    blob.release();
    return copy.flip();
  }

  /** Values of all records from an offset to the end, read in answers of so many bytes. */
  public static List<String> readAll(PartitionStore store, long from, int maxBytes)
      throws IOException {
    List<String> values = new ArrayList<>();
    long next = from;
    long end = store.snapshot().end();
    while (next < end) {
      ReadResult.Entries entries = (ReadResult.Entries) store.read(next, maxBytes, true, end);
      long after = entries.nextOffset();
      RecordReader reader = new RecordReader(bytes(entries), next);
      for (RecordView view = reader.next(); view != null; view = reader.next()) {
        if (view.offset() != next) {
          throw new AssertionError("found offset %d, expected %d".formatted(view.offset(), next));
        }
        values.add(new String(view.value().orElseThrow().toArray(), StandardCharsets.UTF_8));
        next++;
      }
      if (next != after) {
        throw new AssertionError("the answer ends at %d, not %d".formatted(next, after));
      }
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
