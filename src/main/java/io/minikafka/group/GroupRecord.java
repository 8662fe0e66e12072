package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One entry of the offsets log: the whole state of one key. The log holds nothing else, and
 * applying its records in order makes the state. Immutable.
 */
public sealed interface GroupRecord {

  /** Of which key it is the newest state. */
  Key key();

  /** Whether only builds that support Kafka clients can read this record. */
  default boolean needsKafkaFormat() {
    return (this instanceof Group group && group.kind != Group.NATIVE)
        || key() instanceof ConsumerKey
        || (this instanceof Commit commit && commit.value.leaderEpoch() >= 0);
  }

  /** What a record is about. */
  sealed interface Key {
    String group();
  }

  /** Key type 1. */
  record CommitKey(String group, PartitionId partition) implements Key {}

  /** Key type 2. */
  record GroupKey(String group) implements Key {}

  /** Key type 3. */
  record MemberKey(String group, String member) implements Key {}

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

  /** Key type 6. */
  record ConsumerKey(String group, String member) implements Key {}

  /** A member of a KIP-848 group. */
  record Consumer(ConsumerKey key, ConsumerMember value) implements GroupRecord {}

  /** A committed offset. */
  record Commit(CommitKey key, CommittedOffset value) implements GroupRecord {}

  /**
   * A group.
   *
   * @param kind {@link #NATIVE}, {@link #CLASSIC} or {@link #CONSUMER}
   * @param generation rises with every rebalance and never falls
   * @param emptySinceMs wall clock: since when it has no members; −1 while it has some
   * @param classic the membership of a classic group; other members have their own records
   */
  record Group(
      GroupKey key,
      int kind,
      long generation,
      String assignor,
      long emptySinceMs,
      Optional<GroupMetadata> classic)
      implements GroupRecord {
    static final int NATIVE = 0;
    static final int CLASSIC = 1;
    static final int CONSUMER = 2;

    public Group(GroupKey key, int kind, long generation, String assignor, long emptySinceMs) {
      this(key, kind, generation, assignor, emptySinceMs, Optional.empty());
    }

    static Group ofClassic(
        String name, long generation, String protocol, long emptySinceMs, GroupMetadata metadata) {
      return new Group(
          new GroupKey(name), CLASSIC, generation, protocol, emptySinceMs, Optional.of(metadata));
    }
  }

  /**
   * A member.
   *
   * @param version of the protocol it speaks
   * @param owned {@link MemberState#AWAY}: what it held; otherwise what it owns
   */
  record Member(
      MemberKey key,
      MemberState state,
      String instance,
      int sessionMs,
      int rebalanceMs,
      int version,
      List<String> topics,
      List<Owned> owned)
      implements GroupRecord {
    public Member {
      topics = List.copyOf(topics);
      owned = List.copyOf(owned);
    }

    Member owning(List<Owned> now) {
      return new Member(key, state, instance, sessionMs, rebalanceMs, version, topics, now);
    }

    Member without(Set<PartitionId> partitions) {
      return owning(owned.stream().filter(one -> !partitions.contains(one.partition())).toList());
    }

    Member in(MemberState now) {
      return new Member(key, now, instance, sessionMs, rebalanceMs, version, topics, owned);
    }

    Member subscribedTo(List<String> now) {
      return new Member(key, state, instance, sessionMs, rebalanceMs, version, now, owned);
    }
  }

  /**
   * A partition that a member owns.
   *
   * @param grant {@link #VOID}: the member must let it go before it can be granted anew
   */
  record Owned(PartitionId partition, long grant) {
    /** No generation: nothing can be committed under it. */
    public static final long VOID = 0;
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

    @Override
    public boolean needsKafkaFormat() {
      return true;
    }
  }

  /** The key has no state any more: a null value in the log. */
  record Tombstone(Key key) implements GroupRecord {}
}
