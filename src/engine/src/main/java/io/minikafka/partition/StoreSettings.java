package io.minikafka.partition;

/**
 * The topic settings that a store uses.
 *
 * @param segmentBytes a segment rolls before it would exceed this size. A batch is never split, so
 *     a larger batch gets its own segment.
 * @param segmentMs the active segment rolls when its first batch is older than this, even without
 *     appends; {@code Long.MAX_VALUE} for never
 * @param indexIntervalBytes an index entry is added at the first log entry boundary after this many
 *     bytes
 * @param retentionBytes the oldest segments are deleted as long as at least this many bytes remain;
 *     −1 for no limit
 * @param retentionMs a segment is deleted this long after its newest batch was appended; −1 for no
 *     limit
 * @param flushIntervalMs the interval for {@link FlushPolicy#INTERVAL}
 * @param internal whether this is one of the broker's own logs, which may use the reserved disk
 *     space that clients' topics must leave free
 */
public record StoreSettings(
    int segmentBytes,
    long segmentMs,
    int indexIntervalBytes,
    long retentionBytes,
    long retentionMs,
    FlushPolicy flushPolicy,
    long flushIntervalMs,
    Cleanup cleanup,
    boolean internal,
    Tiering tiering) {

  /** Uses {@link Tiering#byDefault}. */
  public StoreSettings(
      int segmentBytes,
      long segmentMs,
      int indexIntervalBytes,
      long retentionBytes,
      long retentionMs,
      FlushPolicy flushPolicy,
      long flushIntervalMs,
      Cleanup cleanup,
      boolean internal) {
    this(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        retentionBytes,
        retentionMs,
        flushPolicy,
        flushIntervalMs,
        cleanup,
        internal,
        Tiering.byDefault(cleanup, internal));
  }

  /** Uses {@link Cleanup#DEFAULT}. */
  public StoreSettings(
      int segmentBytes,
      long segmentMs,
      int indexIntervalBytes,
      long retentionBytes,
      long retentionMs,
      FlushPolicy flushPolicy,
      long flushIntervalMs) {
    this(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        retentionBytes,
        retentionMs,
        flushPolicy,
        flushIntervalMs,
        Cleanup.DEFAULT,
        false);
  }

  /**
   * Returns a copy with these cleanup settings, and with the tiering reset to {@link
   * Tiering#byDefault}.
   */
  public StoreSettings withCleanup(Cleanup changed) {
    return new StoreSettings(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        retentionBytes,
        retentionMs,
        flushPolicy,
        flushIntervalMs,
        changed,
        internal);
  }

  public StoreSettings withFlushPolicy(FlushPolicy changed) {
    return new StoreSettings(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        retentionBytes,
        retentionMs,
        changed,
        flushIntervalMs,
        cleanup,
        internal,
        tiering);
  }

  public StoreSettings withRetention(long ms, long bytes) {
    return new StoreSettings(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        bytes,
        ms,
        flushPolicy,
        flushIntervalMs,
        cleanup,
        internal,
        tiering);
  }

  public StoreSettings withTiering(Tiering changed) {
    return new StoreSettings(
        segmentBytes,
        segmentMs,
        indexIntervalBytes,
        retentionBytes,
        retentionMs,
        flushPolicy,
        flushIntervalMs,
        cleanup,
        internal,
        changed);
  }

  public boolean remoteStorage() {
    return tiering.enabled();
  }

  public long localRetentionMs() {
    return tiering.localRetentionMs();
  }

  public long localRetentionBytes() {
    return tiering.localRetentionBytes();
  }

  /**
   * The age at which the active segment rolls. In a compacted log, the maximum compaction lag caps
   * this age, because only a sealed segment can be compacted.
   */
  public long rollMs() {
    return cleanup.compacts() ? Math.min(segmentMs, cleanup.maxLagMs()) : segmentMs;
  }

  /** Whether compaction is enabled or a retention limit is set. */
  public boolean removesRecords() {
    return cleanup.compacts()
        || cleanup.deletesFinished()
        || retentionBytes >= 0
        || retentionMs >= 0;
  }
}
