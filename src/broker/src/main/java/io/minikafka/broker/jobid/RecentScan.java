package io.minikafka.broker.jobid;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.jobid.Hints.Hint;
import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.scan.Visibility;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the IDs that a topic got in the last hour before this process served it. It reads from the
 * newest records to the oldest, so that its limits of size and time cost only the oldest IDs. A log
 * can only be read forwards, so each step reads a short range before the previous one, in the
 * partition whose unread records are the newest. It passes records that cannot be read.
 *
 * <p>The steps run on the reader, one at a time.
 */
final class RecentScan {
  private static final System.Logger LOG = System.getLogger(RecentScan.class.getName());

  private static final long MAX_BYTES = 64 << 20;
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int READ_BYTES = 64 << 10;
  private static final int MAX_RANGE_OFFSETS = 1_024;

  /** A larger range is read again in parts, beginning with the newest. */
  private static final int MAX_RANGE_BYTES = 4 << 20;

  private final Topic topic;
  private final Hints hints;
  private final IdHasher hasher;
  private final JobIds.Dependencies dependencies;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final PriorityQueue<Unread> unread =
      new PriorityQueue<>(Comparator.comparingLong(Unread::appendedMs).reversed());
  private long bytes;

  /**
   * The records of a partition before {@code end}.
   *
   * @param appendedMs none was appended later
   * @param offsets how many of them the next step reads
   */
  private record Unread(Partition partition, long end, long appendedMs, int offsets) {}

  private record Found(Hint hint, long ageMs) {}

  RecentScan(Topic topic, Hints hints, IdHasher hasher, JobIds.Dependencies dependencies) {
    this.topic = topic;
    this.hints = hints;
    this.hasher = hasher;
    this.dependencies = dependencies;
  }

  /** Opens the gate at the end, or at the time limit even if a read still blocks. */
  void start(Gate scanned) {
    for (Partition partition : topic.partitions()) {
      long end = partition.highWatermark();
      keepIfRecent(new Unread(partition, end, partition.snapshot().lastAppendTime(), 64));
    }
    var timer = dependencies.timers().after(MAX_NANOS, () -> stop("it has taken 5 s"));
    var _ =
        done.whenComplete((_, _) -> {
          timer.cancel();
          scanned.open();
        });
    next();
  }

  private void next() {
    if (unread.isEmpty() || done.isDone()) {
      done.complete(null);
    } else if (bytes >= MAX_BYTES) {
      stop("it has read 64 MiB");
    } else {
      var _ =
          CompletableFuture.completedFuture(unread.remove())
              .thenAcceptAsync(this::step, dependencies.reader())
              .thenRun(this::next)
              .exceptionally(failure -> {
                stop(failure.toString());
                return null;
              });
    }
  }

  private void stop(String why) {
    if (done.complete(null)) {
      LOG.log(
          Level.INFO,
          "Topic '%s' may store a repeated job again: the search for the last hour's job IDs stopped, because %s"
              .formatted(topic.name(), why));
    }
  }

  private void step(Unread part) {
    Partition partition = part.partition;
    long from = Math.max(part.end - part.offsets, partition.snapshot().start());
    var range = new Range(new Target(topic, partition), from);
    var scanner = new LogScanner(Visibility.ALL);
    for (long at = from; at < part.end; at = scanner.position()) {
      if (scanner.bytes() > MAX_RANGE_BYTES && part.offsets > 1) {
        unread.add(new Unread(partition, part.end, part.appendedMs, Math.ceilDiv(part.offsets, 8)));
        return;
      }
      scanner.scan(range.target, at, part.end, READ_BYTES, range);
      // A Kafka batch has no IDs, so the next range ends before it.
      range.from = Math.min(range.from, scanner.firstEntryOffset());
    }
    bytes += scanner.bytes();
    for (Found found : range.found.reversed()) {
      if (done.isDone() || !hints.addOldest(topic.id(), found.hint, found.ageMs)) {
        done.complete(null);
        return;
      }
    }
    int offsets =
        scanner.bytes() < MAX_RANGE_BYTES / 4
            ? Math.min(2 * part.offsets, MAX_RANGE_OFFSETS)
            : part.offsets;
    keepIfRecent(new Unread(partition, range.from, appendedMs(part, from), offsets));
  }

  private static long appendedMs(Unread part, long offset) {
    try {
      return part.partition.appendTime(offset) instanceof AppendTimeLookup.Found found
          ? found.appendTime()
          : part.appendedMs;
    } catch (IOException _) {
      return part.appendedMs;
    }
  }

  private void keepIfRecent(Unread part) {
    var log = part.partition.snapshot();
    if (log.readable()
        && part.end > log.start()
        && part.appendedMs > dependencies.clock().millis() - JobIds.WINDOW_MS) {
      unread.add(part);
    }
  }

  /** Collects the IDs of one range of offsets. */
  private final class Range implements LogScanner.Visitor {
    final Target target;
    final List<Found> found = new ArrayList<>();
    final long nowMs = dependencies.clock().millis();

    /** Moves to the start of a gap, which can have billions of offsets after a restore. */
    long from;

    Range(Target target, long from) {
      this.target = target;
      this.from = from;
    }

    @Override
    public boolean visit(RecordFields record) {
      IdHeaders.Sent sent = IdHeaders.read(topic, record, nowMs);
      if (sent != null) {
        var hint = new Hint(hasher.hash(sent.id()), target.number(), record.offset);
        found.add(new Found(hint, sent.ageMs()));
      }
      return true;
    }

    @Override
    public void gap(long start, long end, boolean unused) {
      from = Math.min(from, start);
    }

    @Override
    public void skipped(Skipped range) {}
  }
}
