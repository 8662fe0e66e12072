package io.minikafka.broker.logs;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.StoredCopies;
import io.minikafka.StoredCopies.Segment;
import io.minikafka.Timers;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A cluster's part of the background scrub. It paces the pass over the {@link StoredCopies}, and
 * has the log check each segment with lost bytes at once, which reports the offsets.
 *
 * <p>Runs one step at a time on the worker. The public methods are thread-safe.
 */
public final class CopyScrubber {
  private static final System.Logger LOG = System.getLogger(CopyScrubber.class.getName());

  private static final long POLL_NANOS = SECONDS.toNanos(5);

  /** Also the delay after a takeover, when clients need the storage nodes to catch up. */
  private static final long IDLE_NANOS = SECONDS.toNanos(60);

  /** A step of many small entries costs more than its bytes. */
  private static final int MIN_STEP_BYTES = 256 << 10;

  private final Topics topics;
  private final StoredCopies copies;
  private final long intervalMs;
  private final Executor worker;
  private final Timers timers;
  private final Pace pace;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<Segment> checked = new HashSet<>();

  private volatile boolean stopped;
  private long passAtNanos;
  private long pollAtNanos;

  /** {@code intervalMs} is the pause between passes; 0 disables them. */
  public CopyScrubber(
      Topics topics,
      StoredCopies copies,
      long intervalMs,
      long bytesPerSecond,
      Executor worker,
      Timers timers) {
    this.topics = topics;
    this.copies = copies;
    this.intervalMs = intervalMs;
    this.worker = worker;
    this.timers = timers;
    this.pace = new Pace(timers::nanoTime, bytesPerSecond);
    this.pollAtNanos = timers.nanoTime();
    this.passAtNanos = pollAtNanos + IDLE_NANOS;
  }

  public void start() {
    worker.execute(this::run);
  }

  public void stop() {
    stopped = true;
  }

  public long checkedBytes() {
    return bytes.get();
  }

  /** When the last pass over the copies ended, or 0. */
  public long completedMs() {
    return copies.scrubCompletedMs();
  }

  private void run() {
    if (stopped) {
      return;
    }
    long waitNanos = POLL_NANOS;
    try {
      if (timers.nanoTime() - pollAtNanos >= 0) {
        checkLostSegments();
        pollAtNanos = timers.nanoTime() + POLL_NANOS;
      }
      if (intervalMs > 0) {
        if (timers.nanoTime() - passAtNanos >= 0) {
          long pauseNanos = step();
          passAtNanos = timers.nanoTime() + pauseNanos;
        }
        waitNanos = Math.clamp(passAtNanos - timers.nanoTime(), 0, POLL_NANOS);
      }
    } finally {
      if (!stopped) {
        timers.after(waitNanos, this::start);
      }
    }
  }

  /** Returns how long to pause. */
  private long step() {
    try {
      OptionalLong read = copies.scrub(intervalMs);
      bytes.addAndGet(read.orElse(0));
      return read.isEmpty() ? IDLE_NANOS : pace.after(Math.max(read.getAsLong(), MIN_STEP_BYTES));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The scrub waits for the storage nodes", e);
      return IDLE_NANOS;
    }
  }

  private void checkLostSegments() {
    Set<Segment> lost = copies.lostSegments();
    checked.retainAll(lost);
    for (Segment segment : lost) {
      if (!checked.contains(segment) && check(segment)) {
        checked.add(segment);
      }
    }
  }

  /** Returns whether the segment was read to its end. */
  private boolean check(Segment segment) {
    long base = segment.baseOffset();
    try (LogCheck check =
        topics
            .partition(segment.partition())
            .map(partition -> partition.maintenance().scrub(base))
            .orElse(LogCheck.NOTHING)) {
      while (!stopped && !check.isDone() && check.resumeOffset() <= base) {
        if (check.step(VerifyFeed.STEP_BYTES).stream()
            .anyMatch(LogCheck.Finding.Unreadable.class::isInstance)) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The scrub skips a deleted or offline partition", e);
      return true;
    }
  }
}
