package io.minikafka.group.record;

import io.minikafka.PartitionId;
import io.minikafka.codec.Sink;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.transaction.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * One entry of the offsets log: the whole state of one key. The log holds nothing else, and
 * applying its records in order makes the state. Immutable.
 */
public sealed interface GroupRecord {

  /** Of which key it is the newest state. */
  Key key();

  /** What a record is about. */
  sealed interface Key {
    String group();
  }

  /** Key type 1. */
  record CommitKey(String group, PartitionId partition) implements Key {}

  /** Key type 2. */
  record GroupKey(String group) implements Key {}

  /** The key of a member. Each protocol that stores members has its own key type. */
  record MemberKey(int type, String group, String member) implements Key {
    /** The only type in formats that predate Kafka support. */
    public static final int NATIVE = 3;
  }

  /** A member, in the format of its protocol. */
  non-sealed interface MemberRecord extends GroupRecord {
    @Override
    MemberKey key();

    ByteBuffer encode();
  }

  /** What a protocol stores in the group record, after the common fields. Immutable. */
  interface ProtocolState {
    long heapBytes();

    void write(Sink out);
  }

  /** Key type 4: there is one such key, and it belongs to no group. */
  record OpeningKey() implements Key {
    @Override
    public String group() {
      return "";
    }

    /** Written out since each start asks for it, as {@link io.minikafka.PartitionId}'s is. */
    @Override
    public int hashCode() {
      return 0;
    }
  }

  /** Key type 5. */
  record ResetKey(String group, PartitionId partition) implements Key {}

  /** A committed offset. */
  record Commit(CommitKey key, CommittedOffset value) implements GroupRecord {}

  /**
   * A group.
   *
   * @param kind the {@code GroupProtocol.kind} of its protocol
   * @param generation rises with every rebalance and never falls
   * @param emptySinceMs wall clock: since when it has no members; −1 while it has some
   * @param state empty if the members have their own records
   */
  record Group(
      GroupKey key,
      int kind,
      long generation,
      String assignor,
      long emptySinceMs,
      Optional<ProtocolState> state)
      implements GroupRecord {
    /** The kind of a group that a native commit or a reset creates. */
    public static final int NATIVE = 0;

    /** The kind of a group that a Kafka commit creates. */
    public static final int CLASSIC = 1;

    /** The kind of a share group, which other protocols must leave alone. */
    public static final int SHARE = 3;

    public Group(GroupKey key, int kind, long generation, String assignor, long emptySinceMs) {
      this(key, kind, generation, assignor, emptySinceMs, Optional.empty());
    }
  }

  /**
   * How often the log was opened: makes member ids and assignment numbers that no earlier run made.
   */
  record Opening(long number) implements GroupRecord {
    @Override
    public Key key() {
      return new OpeningKey();
    }
  }

  /** What the group's last reset did to a partition, so that it can be undone. */
  record Reset(ResetKey key, ResetOffset value) implements GroupRecord {}

  /** Key type 10. It belongs to no group. */
  record TransactionKey(String id) implements Key {
    @Override
    public String group() {
      return "";
    }
  }

  /** A transactional id. */
  record Transactional(Transaction value) implements GroupRecord {
    @Override
    public Key key() {
      return new TransactionKey(value.id());
    }
  }

  /** Key type 20. The group need not exist. */
  record ConfigKey(String group) implements Key {}

  /** The configs that are set for a group; at least one. */
  record Config(ConfigKey key, Map<GroupConfigKey, String> values) implements GroupRecord {
    public Config {
      values = Map.copyOf(values);
    }
  }

  /** Key type 21. The partition belongs to a dead-letter topic. */
  record RedrivenKey(String group, PartitionId partition) implements Key {}

  /** The offsets that hold no dead letter left to send back are finished in {@code value}. */
  record Redriven(RedrivenKey key, CommittedOffset value) implements GroupRecord {}

  /** Key type 21 too, see {@code FailedPageCodec}; or 24 for a page of {@code FailedArchive}. */
  record FailedKey(String group, PartitionId partition, int page) implements Key {
    public static final int FIRST_ARCHIVED = 1 << 14;

    public boolean isArchived() {
      return page >= FIRST_ARCHIVED;
    }
  }

  /** A part of a share group's {@code FailedRecords}, which describes the fields. */
  record FailedPage(FailedKey key, List<FailedRange> ranges, long forgotten)
      implements GroupRecord {
    public FailedPage {
      ranges = List.copyOf(ranges);
    }
  }

  /** Key type 22. Pages are numbered from 1. */
  record DeliveryPageKey(CommitKey commit, int page) implements Key {
    @Override
    public String group() {
      return commit.group();
    }
  }

  /** Ranges that do not fit in a share group's commit; see {@code PagedCommit}. Never empty. */
  record DeliveryPage(DeliveryPageKey key, List<DeliveredRange> ranges) implements GroupRecord {
    public DeliveryPage {
      ranges = List.copyOf(ranges);
    }
  }

  /** Key type 23. It belongs to no group. */
  record UsedTopicKey(UUID topic) implements Key {
    @Override
    public String group() {
      return "";
    }
  }

  /** How far the topic's deleted groups had come; see {@code UsedTopics}. */
  record UsedTopic(UsedTopicKey key, List<Progress> groups) implements GroupRecord {
    public UsedTopic {
      groups = List.copyOf(groups);
    }
  }

  /** The key has no state any more: a null value in the log. */
  record Tombstone(Key key) implements GroupRecord {}
}
