package io.minikafka.group;

/**
 * What a group committed for a partition.
 *
 * @param offset the next to read
 * @param epoch the log epoch of the last record read; 0 unknown
 * @param committedAtMs wall clock, ms since the epoch
 * @param metadata the client's own words, at most 4 KiB
 * @param leaderEpoch what a Kafka client committed; the broker only returns it
 */
public record CommittedOffset(
    long offset, int epoch, long committedAtMs, String metadata, int leaderEpoch) {
  public static final int NO_LEADER_EPOCH = -1;

  public CommittedOffset(long offset, int epoch, long committedAtMs, String metadata) {
    this(offset, epoch, committedAtMs, metadata, NO_LEADER_EPOCH);
  }

  CommittedOffset withLeaderEpoch(int changed) {
    return new CommittedOffset(offset, epoch, committedAtMs, metadata, changed);
  }

  CommittedOffset at(long changed) {
    return new CommittedOffset(changed, epoch, committedAtMs, metadata, leaderEpoch);
  }
}
