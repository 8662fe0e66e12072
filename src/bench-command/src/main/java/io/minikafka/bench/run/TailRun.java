package io.minikafka.bench.run;

import io.minikafka.bench.load.ColdReader;
import io.minikafka.bench.load.PreloadedPartitions;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Latencies;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.bench.process.PageCache;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * Measures the latency to a consumer at the end of the log, alternately with and without a reader
 * of old, uncached data. An instance serves one point. Not thread-safe.
 */
public final class TailRun {
  private static final int OLD_RECORD_BYTES = 1_000;

  /** The row gets a note if less than this fraction of the old data came from the disk. */
  private static final double FROM_DISK = 0.5;

  private final Effort effort;
  private final Target target;
  private final Optional<PageCache> cache;

  /** The reader's totals over all repetitions, in this field and the next two. */
  private long readBytes;

  private long readNanos;
  private double diskBytes;

  /** Whether the old data has been fsynced. Once is enough, because nothing is appended to it. */
  private boolean isSynced;

  public TailRun(Effort effort, Target target) {

    this.effort = effort;
    this.target = target;
    this.cache = target.dataDirectory().isPresent() ? PageCache.ofThisSystem() : Optional.empty();
  }

  /** Returns the rows without and with the reader, and adds to the samples of each. */
  public List<Row.Builder> measure(Point.Tail point, LatencySamples alone, LatencySamples beside)
      throws IOException, InterruptedException {
    List<Lane> old = target.createTopic(1, Policy.INTERVAL);
    long bytes =
        Math.min(
            effort.perRep().wireBytes(),
            point.readMegabytesPerSecond() * effort.latencyNanos() / 1_000);
    PreloadedPartitions preloaded =
        PreloadedPartitions.of(target.client(), old, OLD_RECORD_BYTES, bytes);
    long end = preloaded.ends().getOrDefault(old.getFirst().topicPartition(), 0L);
    if (effort.warmUpNanos() > 0) {
      // Include the reader, or its cold start would count against one variant only.
      try (ColdReader _ = startReader(point, old.getFirst(), end)) {
        WarmUp.latency(point.latency().shape(), effort, target);
      }
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      LatencyRun.measure(point.latency(), effort, target, alone);
      OptionalDouble before = diskReadBytes();
      try (ColdReader reader = startReader(point, old.getFirst(), end)) {
        LatencyRun.measure(point.latency(), effort, target, beside);
        readBytes += reader.readBytes();
        readNanos += reader.readNanos();
      }
      OptionalDouble after = diskReadBytes();
      if (before.isPresent() && after.isPresent()) {
        diskBytes += after.getAsDouble() - before.getAsDouble();
      }
    }
    target.deleteTopic(old);
    return List.of(row(point, "alone", alone), besideRow(point, alone, beside));
  }

  private ColdReader startReader(Point.Tail point, Lane old, long end)
      throws IOException, InterruptedException {
    return ColdReader.start(
        target.client(), old, end, point.readMegabytesPerSecond(), () -> drop(old));
  }

  private void drop(Lane lane) throws IOException {
    if (cache.isEmpty()) {
      return;
    }
    Path partition =
        target
            .dataDirectory()
            .orElseThrow()
            .resolve(lane.topicId().toString())
            .resolve(Integer.toString(lane.partition()));
    List<Path> files;
    try (Stream<Path> all = Files.list(partition)) {
      files = all.filter(TailRun::isSegment).toList();
    }
    for (Path file : files) {
      cache.get().drop(file, isSynced);
    }
    isSynced = true;
  }

  private static boolean isSegment(Path file) {
    return String.valueOf(file.getFileName()).matches("\\d+\\.log");
  }

  private OptionalDouble diskReadBytes() {
    return target.process().map(LinuxProcess::diskReadBytes).orElseGet(OptionalDouble::empty);
  }

  private Row.Builder row(Point.Tail point, String variant, LatencySamples samples) {
    return samples
        .fill(point.row())
        .text(Column.VARIANT, variant)
        .count(Column.REPS, effort.reps());
  }

  private Row.Builder besideRow(Point.Tail point, LatencySamples alone, LatencySamples beside) {
    Row.Builder row =
        row(
            point,
            "beside a reader of old data, %d MB/s".formatted(point.readMegabytesPerSecond()),
            beside);
    Latencies before = alone.scheduled();
    Latencies now = beside.scheduled();
    row.measured(Column.PEER_RATIO, now.percentileUs(50) / before.percentileUs(50))
        .measured(Column.PEER_P99_RATIO, now.percentileUs(99) / before.percentileUs(99))
        .measured(Column.READ_MB_PER_S, readBytes * 1e3 / readNanos);
    if (diskReadBytes().isPresent()) {
      row.measured(Column.DISK_MB_PER_S, diskBytes * 1e3 / readNanos);
    }
    return row.text(Column.NOTE, note());
  }

  private String note() {
    if (cache.isEmpty()) {
      return target.dataDirectory().isEmpty()
          ? "the page cache was not dropped: the data directory is unknown"
          : "the page cache was not dropped: this system has no posix_fadvise";
    }
    return diskReadBytes().isPresent() && diskBytes < FROM_DISK * readBytes
        ? "the page cache was dropped, but most reads were served from memory"
        : "";
  }
}
