package io.minikafka.client;

import io.minikafka.Names;
import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's progress in one partition. {@link #position} is the next offset that {@code poll}
 * returns. {@link #fetchOffset} is the next offset to fetch, and the records between the two
 * offsets are buffered. Both offsets are unknown until the {@link StartPoint}, such as "the log
 * end", is resolved to an offset.
 *
 * <p>Used only by the polling thread.
 */
final class AssignedPartition {
  private static final long UNKNOWN = -1;

  private final TopicPartition partition;
  private final boolean groupAssigned;
  private @Nullable TopicInfo topic;
  private StartPoint start;
  private boolean resolved;
  private boolean metadataStale;
  private boolean paused;
  private boolean offline;
  private int generation;
  private long position;
  private int epoch;
  private long committed = UNKNOWN;
  private long suspect = UNKNOWN;
  private boolean atCommitted;
  private long heldUntilNanos;
  private boolean heldBack;
  private long fetchOffset;
  private int lastEpoch;
  private long batchEnd;
  private OptionalLong highWatermark = OptionalLong.empty();
  private @Nullable Set<AssignedPartition> changes;

  /** Creates a manually assigned partition. */
  AssignedPartition(TopicPartition partition) {
    this.partition = partition;
    this.groupAssigned = false;
    this.start = new StartPoint.Unspecified();
  }

  /**
   * Creates a group-assigned partition. The group supplies the topic id, and revokes the partition
   * if the topic is deleted.
   */
  AssignedPartition(PartitionClaim claim, CommittedSource source) {
    this.partition = claim.partition();
    this.groupAssigned = true;
    this.start = new StartPoint.Committed(source);
    this.topic =
        new TopicInfo(
            partition.topic(), claim.topicId(), Names.MAX_PARTITIONS, false, false, false);
  }

  /** The partition adds itself to this set whenever its fetch parameters change. */
  void reportChangesTo(@Nullable Set<AssignedPartition> set) {
    changes = set;
  }

  private void changed() {
    if (changes != null) {
      changes.add(this);
    }
  }

  /** Whether the partition can be fetched without first looking up metadata or an offset. */
  boolean isKnown() {
    return resolved && !metadataStale && topic != null;
  }

  boolean isGroupAssigned() {
    return groupAssigned;
  }

  TopicPartition partition() {
    return partition;
  }

  Optional<TopicInfo> topic() {
    return Optional.ofNullable(topic);
  }

  PartitionId id() {
    return new PartitionId(topic == null ? TopicInfo.NO_ID : topic.id(), partition.partition());
  }

  /**
   * Returns the rule for where a group member with reset policy LATEST starts, if the rule applies.
   * It handles newly added partitions.
   */
  Optional<LatestStart> latestStart() {
    return start instanceof StartPoint.Committed group
        ? group.source().latestStart()
        : Optional.empty();
  }

  boolean isPaused() {
    return paused;
  }

  void setPaused(boolean paused) {
    changed();
    this.paused = paused;
  }

  /** Whether the last offset lookup reported a storage failure. */
  boolean isOffline() {
    return offline;
  }

  void markOffline() {
    offline = true;
  }

  void learn(TopicInfo info) {
    changed();
    offline = false;
    topic = info;
    metadataStale = false;
  }

  /** Marks the topic's metadata as stale, because the broker rejected it. */
  void markMetadataStale() {
    changed();
    metadataStale = true;
  }

  boolean isMetadataStale() {
    return metadataStale;
  }

  StartPoint start() {
    return start;
  }

  /** Whether position and fetch offset are known. */
  boolean isResolved() {
    return resolved;
  }

  /** Returns a counter that changes whenever earlier fetches and lookups become obsolete. */
  int generation() {
    return generation;
  }

  void seek(StartPoint point) {
    changed();
    start = point;
    resolved = false;
    atCommitted = false;
    epoch = 0;
    generation++;
    if (point instanceof StartPoint.At at) {
      resolve(at.offset());
    }
  }

  /** Resolves the start point to this offset. */
  void resolve(long offset) {
    position = offset;
    resolved = true;
    askFromPosition();
  }

  /** Resolves the start point to the group's committed offset. */
  void resolveCommitted(CommittedOffset offset) {
    resolve(offset.offset());
    committed = offset.offset();
    epoch = offset.epoch();
    atCommitted = true;
  }

  /** Whether the position is still the committed offset at which the consumer started. */
  boolean isAtCommitted() {
    return atCommitted;
  }

  CommittedOffset toCommit() {
    return new CommittedOffset(position, epoch, "");
  }

  /**
   * Adds the position's log epoch to a commit that has no epoch and is for the current position.
   * The log epoch is a counter that increases when the broker opens or truncates the log.
   */
  CommittedOffset withEpoch(CommittedOffset offset) {
    return offset.epoch() == 0 && resolved && offset.offset() == position
        ? new CommittedOffset(position, epoch, offset.metadata())
        : offset;
  }

  boolean isUncommitted() {
    return resolved && position != committed;
  }

  /** Records a successful commit. */
  void committed(long offset) {
    committed = offset;
  }

  /** Records a failed or uncertain commit, so that the next auto-commit includes this partition. */
  void commitFailed() {
    committed = UNKNOWN;
  }

  /**
   * Suspends requests for the partition until {@code untilNanos}, because the broker is not serving
   * it.
   */
  void holdBack(long untilNanos) {
    changed();
    heldBack = true;
    heldUntilNanos = untilNanos;
  }

  boolean isHeldBack(long nowNanos) {
    heldBack &= nowNanos - heldUntilNanos < 0;
    return heldBack;
  }

  /**
   * Refetches from the position after invalid data, and has the broker verify the checksums first.
   */
  void refetchChecked() {
    refetch();
    suspect = position;
  }

  /** Whether an earlier fetch at the fetch offset returned invalid data. */
  boolean isSuspect() {
    return suspect == fetchOffset;
  }

  /** Discards the prefetched records and fetches again from the position. */
  void refetch() {
    generation++;
    askFromPosition();
    // Send the log epoch, so that the broker can detect a truncation since the last fetch.
    lastEpoch = atCommitted ? 0 : epoch;
  }

  private void askFromPosition() {
    changed();
    fetchOffset = position;
    lastEpoch = 0;
    // The position may be inside a compacted batch, so allow missing offsets until the next batch
    // header.
    batchEnd = Long.MAX_VALUE;
  }

  long position() {
    return position;
  }

  /**
   * Records that {@code poll} has returned the records below {@code offset}.
   *
   * @param logEpoch the last record's log epoch
   */
  void returned(long offset, int logEpoch) {
    position = offset;
    epoch = logEpoch;
    atCommitted = false;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  /** Advances the fetch offset past a response. */
  void fetched(ResponseOutline outline) {
    changed();
    fetchOffset = outline.endOffset();
    lastEpoch = outline.lastEpoch();
    batchEnd = outline.batchEnd();
  }

  /** Returns the log epoch of the last fetched batch; 0 if none since the last seek. */
  int lastEpoch() {
    return lastEpoch;
  }

  /**
   * Returns the end offset of the batch that contains {@link #fetchOffset}. The next response may
   * skip offsets below that end, because the broker may compact the batch at any time. What follows
   * the batch must start exactly at that end: either another batch or a gap, an entry for offsets
   * without records.
   */
  long batchEnd() {
    return batchEnd;
  }

  OptionalLong highWatermark() {
    return highWatermark;
  }

  void highWatermark(long offset) {
    highWatermark = OptionalLong.of(offset);
  }
}
