package io.minikafka.cluster.log;

import io.minikafka.time.TransferRate;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How many unflushed bytes producers may have. It slows the producers and not the shared log, so
 * offset commits and offloads keep their speed.
 *
 * <ol>
 *   <li>The limit is what the storage has confirmed recently, between the smallest window and what
 *       the memory allows. A slow link lowers the smallest window, or one burst would keep all
 *       other clients waiting until their requests time out.
 *   <li>While every standby lags, it falls to the smallest window. It falls no further, so a hung
 *       standby cannot stop writes.
 *   <li>While a snapshot is late, producers may write half as much as maintenance copies, so that
 *       it catches up. They pay for every byte, so the limit is negative after a large request.
 * </ol>
 *
 * <p>Any thread; never blocks.
 */
public final class ProducerLimit {
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Standbys report only every few seconds, so the limit rises much more slowly than it falls. */
  private static final double HALVING_NANOS = SECOND_NANOS;

  private static final double DOUBLING_NANOS = 8 * SECOND_NANOS;

  /** The smallest window, as a part of the largest. */
  private static final double MIN_FRACTION = 1.0 / 8;

  /** A copy that hangs does not stop writes. */
  private static final long MIN_BYTES_PER_SECOND = 1 << 20;

  /** Producers continue at their rate until a copy has reached its own. */
  private static final int INITIAL_WINDOWS = 2;

  /** The backlog of a link of about 15 Mbit/s. */
  private static final long SLOW_BACKLOG_BYTES = 2 << 20;

  private final long minBytes;
  private final LongSupplier backlogBytes;
  private final LongSupplier maxBytes;
  private final TransferRate rate;
  private final LongSupplier confirmed;
  private final LongSupplier nanoClock;

  // Guarded by this.
  private long position;
  private long updatedNanos;
  private boolean standbysLag;
  private double fractionOfMax = 1;
  private boolean isLate;

  /** What producers may still write while the snapshot is late. */
  private double creditBytes;

  /**
   * @param backlogBytes what may wait for the link
   * @param maxBytes what the memory allows at present; at least {@code minBytes}
   * @param confirmed the log's confirmed position
   */
  public ProducerLimit(
      long minBytes,
      LongSupplier backlogBytes,
      LongSupplier maxBytes,
      TransferRate rate,
      LongSupplier confirmed,
      LongSupplier nanoClock) {
    this.minBytes = minBytes;
    this.backlogBytes = backlogBytes;
    this.maxBytes = maxBytes;
    this.rate = rate;
    this.confirmed = confirmed;
    this.nanoClock = nanoClock;
    this.position = confirmed.getAsLong();
    this.updatedNanos = nanoClock.getAsLong();
  }

  public long bytes() {
    // Outside the lock, because it takes the file table's.
    long max = maxBytes.getAsLong();
    long min = Math.min(minBytes, backlogBytes.getAsLong());
    synchronized (this) {
      update();
      long ceiling = Math.max(minBytes, (long) (fractionOfMax * max));
      long window = Math.clamp(rate.windowBytes(updatedNanos), min, ceiling);
      return isLate ? Math.min(window, (long) creditBytes) : window;
    }
  }

  /** Whether the link is slow, and these unconfirmed bytes fill half of its backlog. */
  public boolean congestsSlowLink(long unconfirmedBytes) {
    long backlog = backlogBytes.getAsLong();
    return backlog <= SLOW_BACKLOG_BYTES && unconfirmedBytes >= backlog / 2;
  }

  public synchronized void setStandbysLag(boolean lag) {
    update();
    standbysLag = lag;
  }

  /** Whether the log or the cache has outgrown the snapshots and archives. */
  public synchronized void setLate(boolean late) {
    update();
    if (late && !isLate) {
      creditBytes = Math.max(minBytes / 8, INITIAL_WINDOWS * rate.windowBytes(updatedNanos));
    }
    isLate = late;
  }

  /** Maintenance has copied or deleted so many bytes. */
  public synchronized void onProgress(long bytes) {
    creditBytes += bytes / 2.0;
  }

  /** These bytes of the log are not from producers. A compaction would otherwise starve them. */
  public synchronized void exempt(long bytes) {
    creditBytes += bytes;
  }

  private void update() {
    long elapsedNanos = nanoClock.getAsLong() - updatedNanos;
    long newBytes = confirmed.getAsLong() - position;
    updatedNanos += elapsedNanos;
    position += newBytes;
    rate.add(newBytes, updatedNanos);
    creditBytes += elapsedNanos / SECOND_NANOS * MIN_BYTES_PER_SECOND - newBytes;
    double doublings = elapsedNanos / (standbysLag ? -HALVING_NANOS : DOUBLING_NANOS);
    fractionOfMax = Math.clamp(fractionOfMax * Math.pow(2, doublings), MIN_FRACTION, 1);
  }
}
