package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.Bucket;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Notices between recovery points that another directory has taken the prefix. It asks the bucket
 * only after appends, so an idle broker sends no request. A failed request changes nothing.
 */
public final class OwnershipWatch {
  /** How often to call {@link #poll}. */
  public static final long POLL_MS = 500;

  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final System.Logger LOG = System.getLogger(OwnershipWatch.class.getName());

  private final Prefix prefix;
  private final Ownership ownership;
  private final Supplier<BucketBackup.State> rounds;
  private final LongSupplier appends;
  private final LongSupplier nanoTime;

  private volatile boolean taken;

  // Guarded by this.
  private long checkedAppends = -1;
  private long nextCheckNanos;
  private boolean loggedAsLost;

  /**
   * @param rounds what the last recovery point or claim has found
   * @param appends changes with each append
   */
  public OwnershipWatch(
      Bucket bucket,
      MetaStore meta,
      Supplier<BucketBackup.State> rounds,
      LongSupplier appends,
      LongSupplier nanoTime) {
    this.prefix = new Prefix(bucket);
    this.ownership = new Ownership(prefix, meta);
    this.rounds = rounds;
    this.appends = appends;
    this.nanoTime = nanoTime;
    this.nextCheckNanos = nanoTime.getAsLong();
  }

  /** Any thread; never blocks. */
  public boolean isLost() {
    return taken || rounds.get() == BucketBackup.State.NOT_OWNER;
  }

  /** Blocks if a check is due, as the first one always is. */
  public synchronized void poll() {
    long appended = appends.getAsLong();
    boolean mayBeClaimed = taken && rounds.get() == BucketBackup.State.OWNER;
    if ((appended != checkedAppends || mayBeClaimed)
        && nanoTime.getAsLong() - nextCheckNanos >= 0) {
      nextCheckNanos = nanoTime.getAsLong() + MIN_PAUSE_NANOS;
      checkedAppends = appended;
      check();
    }
    if (loggedAsLost != isLost()) {
      loggedAsLost = !loggedAsLost;
      LOG.log(
          loggedAsLost ? Level.ERROR : Level.INFO,
          loggedAsLost
              ? "Not serving clients, because this broker does not own {0}"
              : "Serving clients again, because this broker owns {0}",
          prefix.bucket());
    }
  }

  private void check() {
    try {
      // Confirmed by a second listing, because rounds may have replaced the listed head.
      boolean suspected = hasForeignHead();
      taken = suspected && (taken || hasForeignHead());
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot check the ownership", e);
    }
  }

  private boolean hasForeignHead() throws IOException {
    List<OwnerKey> heads = prefix.heads();
    return !heads.isEmpty() && !ownership.owns(heads.getLast());
  }
}
