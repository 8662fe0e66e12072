package io.minikafka.log.flush;

/**
 * Decides whether an fsync should wait for more appends. Guarded by the {@link GroupCommitter}.
 *
 * <p>An fsync costs about the same for one append as for a hundred, and a producer that was just
 * acknowledged tends to append again at once. An fsync that closely follows another therefore waits
 * for half of the active producers, for at most one fsync's duration. The other half arrives while
 * it runs, which keeps disk and CPU busy together. One or two producers never wait.
 */
final class CommitDelay {
  /** On a slow disk, many appends arrive during the fsync anyway. */
  static final long MAX_NANOS = 1_000_000;

  /** The averages cover about this many fsyncs. */
  private static final int WINDOW = 8;

  private int waiting;
  private int inFlight;
  private boolean urgent;

  /** An estimate that rises at once and falls slowly. */
  private double producers;

  private long meanFsyncNanos;
  private long deadlineNanos;

  void add(int appends) {
    waiting += appends;
  }

  /** Lets the next fsync begin at once. */
  void skipWait() {
    urgent = true;
  }

  /** Whether the fsync should begin now rather than at {@link #deadlineNanos}. */
  boolean isOver(long nowNanos) {
    return urgent || waiting >= Math.round(producers / 2) || nowNanos - deadlineNanos >= 0;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  void begin() {
    inFlight = waiting;
    waiting = 0;
    urgent = false;
  }

  void end(long nowNanos, long tookNanos) {
    int seen = inFlight + waiting;
    producers = Math.max(seen, producers - (producers - seen) / WINDOW);
    meanFsyncNanos += (Math.min(tookNanos, MAX_NANOS) - meanFsyncNanos) / WINDOW;
    deadlineNanos = nowNanos + meanFsyncNanos;
  }
}
