package io.minikafka.group.result;

import io.minikafka.PartitionId;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.limit.Holder;
import java.util.List;

/**
 * What has happened to groups, for logs, metrics and tests. {@link Granted} and {@link Ended} are
 * the grant log: between them a partition has its one owner. Immutable.
 *
 * <p>After a start the log goes on where the durable records ended: what was owned stays owned and
 * is not announced again.
 */
public sealed interface GroupNews {
  String group();

  /** A partition was put into an answer: it is the member's. */
  record Granted(String group, PartitionId partition, String member, long grant)
      implements GroupNews {}

  /** A partition is nobody's any more, or is the same member's under a new grant. */
  record Ended(String group, PartitionId partition, String member, long grant, EndReason reason)
      implements GroupNews {}

  /** Why an ownership ended. */
  enum EndReason {
    /** The member said that it no longer holds it. */
    LET_GO,
    /** The member left. */
    LEFT,
    /** The member's session was over. */
    EXPIRED,
    /** The member was expelled or replaced, and then its session was over. */
    LEASE_OVER,
    /** A version 0 member's connection closed before its first heartbeat. */
    CONNECTION_CLOSED,
    /** Offsets were set by force: a new grant follows, or the partition is let go first. */
    RESET,
    /** The topic is gone. */
    TOPIC_DELETED
  }

  /**
   * A commit lay beyond what recovery found and was set back.
   *
   * @param topic the topic's name
   */
  record Clamped(String group, String topic, PartitionId partition, long fromOffset, long toOffset)
      implements GroupNews {}

  /**
   * A commit of an empty group expired.
   *
   * @param topic the topic's name
   */
  record OffsetExpired(String group, String topic, PartitionId partition, long offset)
      implements GroupNews {}

  /** A share group will not deliver the offsets from {@code first} to before {@code end} again. */
  record OutOfAttempts(String group, String topic, PartitionId partition, long first, long end)
      implements GroupNews {}

  /** A share group finished records that were not accepted and have no dead letter. */
  record Dropped(String group, String topic, PartitionId partition, List<DeliveredRange> ranges)
      implements GroupNews {}

  /** A share group started after this many offsets, because it must not repeat their history. */
  record SkippedHistory(String group, String topic, long offsets) implements GroupNews {}

  /** Records of a share group have begun to wait for their dead letters. */
  record DeadLettersDue(String group) implements GroupNews {}

  /** An unused group was deleted to make space. The time is wall clock. */
  record GroupEvicted(String group, int offsets, long lastUsedMs, Holder holder)
      implements GroupNews {}

  /** A transactional id without an open transaction was deleted to make space. */
  record TransactionalIdEvicted(String id, Holder holder) implements GroupNews {
    @Override
    public String group() {
      return "";
    }
  }

  /** A limit that all groups or transactions share has refused a request. */
  record RefusedAtLimit(Holder holder) implements GroupNews {
    @Override
    public String group() {
      return "";
    }
  }

  /** A rebalance has ended: every partition is with its owner, or the next one has begun. */
  record Rebalanced(String group, Rebalance rebalance) implements GroupNews {}

  /** The broker aborted a transaction. */
  record TransactionAborted(String id, String reason) implements GroupNews {
    @Override
    public String group() {
      return "";
    }
  }
}
