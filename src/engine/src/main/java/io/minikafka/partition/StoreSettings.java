package io.minikafka.partition;

/**
 * What a topic's settings mean to a store.
 *
 * @param segmentBytes a segment is rolled before it would grow beyond this; a batch is never split,
 *     so one larger batch fills a segment of its own
 * @param segmentMs an active segment is rolled when its first batch is older than this, also when
 *     nothing is appended; {@code Long.MAX_VALUE} for never
 * @param indexIntervalBytes an index entry at the first entry boundary after so many bytes
 * @param retentionBytes the oldest segments go while what remains is at least this; −1 for no bound
 * @param retentionMs segments go when their newest batch was appended longer ago; −1 for no bound
 * @param flushPolicy see {@link FlushPolicy}
 * @param flushIntervalMs for {@link FlushPolicy#INTERVAL}
 * @param cleanup what becomes of old records
 * @param internal whether this is one of the broker's own logs, which may use the free-space
 *     reserve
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

  /** With {@link Tiering#byDefault}. */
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

  /** With the usual {@link Cleanup#DEFAULT}. */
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

  /** Also resets the tiering to the default for that cleanup. */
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

  /** The age at which the active segment rolls. Only a sealed segment can be compacted. */
  public long rollMs() {
    return cleanup.compacts() ? Math.min(segmentMs, cleanup.maxLagMs()) : segmentMs;
  }

  /** Whether retention or compaction ever removes a record. */
  public boolean removesRecords() {
    return cleanup.compacts() || retentionBytes >= 0 || retentionMs >= 0;
  }
}
