package io.minikafka.group.nativeprotocol;

import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U64;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import io.minikafka.group.Footprint;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.nativeprotocol.NativeMemberRecord.Owned;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.MemberState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * A member in the offsets log. Immutable.
 *
 * @param version of the protocol that the member uses
 * @param owned the partitions that it owns, or that it owned if it is {@link MemberState#AWAY}
 */
public record NativeMemberRecord(
    GroupRecord.MemberKey key,
    MemberState state,
    String instance,
    int sessionMs,
    int rebalanceMs,
    int version,
    List<String> topics,
    List<Owned> owned)
    implements GroupRecord.MemberRecord {
  private static final Codec<Owned> OWNED =
      Messages.of(
          Owned::new,
          field("partition", GroupRecordCodec.PARTITION, Owned::partition),
          field("grant", U64, Owned::grant));

  private static final Codec<Value> VALUE =
      Messages.of(
          Value::new,
          field("state", U8, Value::state),
          field("instance", STR, Value::instance),
          field("sessionMs", U32, Value::sessionMs),
          field("rebalanceMs", U32, Value::rebalanceMs),
          field("protocolVersion", U8, Value::version),
          field("topics", list(STR), Value::topics),
          field("owned", list(OWNED), Value::owned));

  /** In the order of their stored numbers. */
  private static final List<MemberState> STATES =
      List.of(MemberState.LIVE, MemberState.AWAY, MemberState.GONE);

  /** An owned partition and its grant, the fencing token of commits. */
  public record Owned(PartitionId partition, long grant) {
    /** Accepts no commit. The member must release the partition before it is assigned again. */
    public static final long VOID = 0;
  }

  private record Value(
      int state,
      String instance,
      int sessionMs,
      int rebalanceMs,
      int version,
      List<String> topics,
      List<Owned> owned) {}

  public NativeMemberRecord {
    topics = List.copyOf(topics);
    owned = List.copyOf(owned);
  }

  static NativeMemberRecord read(GroupRecord.MemberKey key, ByteBuffer in) {
    Value value = VALUE.readAll(in);
    GroupRecordCodec.check(value, value.state < STATES.size(), "state");
    GroupRecordCodec.check(value, value.sessionMs > 0 && value.rebalanceMs > 0, "sessionMs");
    GroupRecordCodec.check(value, value.version <= 1, "protocolVersion");
    return new NativeMemberRecord(
        key,
        STATES.get(value.state),
        value.instance,
        value.sessionMs,
        value.rebalanceMs,
        value.version,
        value.topics,
        value.owned);
  }

  @Override
  public ByteBuffer encode() {
    return BufferSink.encode(
        VALUE,
        new Value(STATES.indexOf(state), instance, sessionMs, rebalanceMs, version, topics, owned));
  }

  long heapBytes() {
    return Footprint.ofMember(topics) + Footprint.ofPartitions(owned.size());
  }

  NativeMemberRecord owning(List<Owned> now) {
    return new NativeMemberRecord(
        key, state, instance, sessionMs, rebalanceMs, version, topics, now);
  }

  NativeMemberRecord without(Set<PartitionId> partitions) {
    return owning(owned.stream().filter(one -> !partitions.contains(one.partition())).toList());
  }

  NativeMemberRecord in(MemberState now) {
    return new NativeMemberRecord(
        key, now, instance, sessionMs, rebalanceMs, version, topics, owned);
  }

  NativeMemberRecord subscribedTo(List<String> now) {
    return new NativeMemberRecord(
        key, state, instance, sessionMs, rebalanceMs, version, now, owned);
  }
}
