package io.minikafka.group.codec;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U64;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.codec.Sink;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.config.GroupConfigCodec;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.CommitKey;
import io.minikafka.group.record.GroupRecord.DeliveryPageKey;
import io.minikafka.group.record.GroupRecord.GroupKey;
import io.minikafka.group.record.GroupRecord.MemberKey;
import io.minikafka.group.record.GroupRecord.OpeningKey;
import io.minikafka.group.record.GroupRecord.ResetKey;
import io.minikafka.group.record.Progress;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.record.Header;
import io.minikafka.transaction.TransactionCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * Records of the offsets log in bytes, little-endian. Stateless; any thread.
 *
 * <pre>
 * key    u8 type, u8 version 0, then
 *   1 commit   str group, id topic, u32 partition
 *   2 group    str group
 *   3 member   str group, str member
 *   4 opening  –
 *   5 reset    str group, id topic, u32 partition
 *   6 consumer str group, str member
 *   8 share    str group, str member
 *  10 transaction  str id; the value is in TransactionCodec
 *  20 config   str group
 *  21 redriven str group, id topic, u32 partition; also failed records, see FailedPageCodec
 *  22 page     str group, id topic, u32 partition, u32 page
 *  23 used topic  id topic
 *  24 archived failures  str group, id topic, u32 partition, u32 page; see FailedPageCodec
 * value  of
 *   1 commit   i64 offset, u32 epoch, i64 commitTime, str metadata, optional u32 leaderEpoch
 *              or, in a share group, i32 -1 and deliveries
 *   2 group    u8 kind, u64 generation, str assignor, i64 emptySince; kind 1: GroupMetadataCodec
 *   3 member   NativeMemberRecord
 *   4 opening  u64 number
 *   5 reset    i64 resetTime, u64 offset, list(value of 1) previous: none or one,
 *              optional deliveries of previous
 *   6 consumer ConsumerMemberCodec
 *   8 share    ShareMemberRecord
 *  20 config   list(str name, str value); more in headers, see GroupConfigCodec
 *  21 redriven u64 offset, optional deliveries
 *  22 page     deliveries
 *  23 used topic  list(i64 group, u32 partition, u64 unfinished, u64 finishedEnd); see Progress
 * deliveries   DeliveriesCodec
 * </pre>
 *
 * <p>A group's kind is 0 native, 1 classic, 2 consumer or 3 share; its {@code emptySince} is -1
 * while it has members. The opening number increases each time the log is loaded, and prefixes
 * assignment numbers and version 0 member IDs. A classic group has no member records. Its record is
 * written for each new generation, assignment and replaced static member; loaded during a
 * rebalance, it rebalances again. A consumer group's generation is its epoch, and its target
 * assignment is recomputed on load. A member epoch of -2 marks a departed static member.
 *
 * <p>A tombstone is the key with a null value. A key of an unknown type or version, bytes left over
 * and values out of their bounds are {@link MalformedException}.
 */
public final class GroupRecordCodec {
  private static final int VERSION = 0;

  private static final int COMMIT = 1;
  private static final int GROUP = 2;
  private static final int OPENING = 4;
  private static final int RESET = 5;
  private static final int TRANSACTION = 10;
  private static final int CONFIG = 20;
  private static final int REDRIVEN = 21;
  private static final int DELIVERY_PAGE = 22;
  private static final int USED_TOPIC = 23;
  private static final int ARCHIVED_FAILURES = 24;

  public static final Codec<PartitionId> PARTITION =
      Messages.of(
          PartitionId::new,
          field("topic", ID, PartitionId::topicId),
          field("partition", U32, PartitionId::partition));

  private static final Codec<CommitKey> COMMIT_KEY =
      Messages.of(
          CommitKey::new,
          field("group", STR, CommitKey::group),
          field("partition", PARTITION, CommitKey::partition));

  private static final Codec<DeliveryPageKey> DELIVERY_PAGE_KEY =
      Messages.of(
          DeliveryPageKey::new,
          field("commit", COMMIT_KEY, DeliveryPageKey::commit),
          field("page", U32, DeliveryPageKey::page));

  private static final Codec<GroupRecord.FailedKey> ARCHIVED_KEY =
      Messages.of(
          GroupRecord.FailedKey::new,
          field("group", STR, GroupRecord.FailedKey::group),
          field("partition", PARTITION, GroupRecord.FailedKey::partition),
          field("page", U32, GroupRecord.FailedKey::page));

  private static final Codec<GroupKey> GROUP_KEY =
      Messages.of(GroupKey::new, field("group", STR, GroupKey::group));

  private static final Codec<ResetKey> RESET_KEY =
      Messages.of(
          ResetKey::new,
          field("group", STR, ResetKey::group),
          field("partition", PARTITION, ResetKey::partition));

  private static final Codec<CommittedOffset> COMMIT_VALUE =
      Messages.of(
          CommittedOffset::new,
          field("offset", I64, CommittedOffset::offset),
          field("epoch", U32, CommittedOffset::epoch),
          field("commitTime", I64, CommittedOffset::committedAtMs),
          field("metadata", STR, CommittedOffset::metadata));

  private static final Codec<GroupValue> GROUP_VALUE =
      Messages.of(
          GroupValue::new,
          field("kind", U8, GroupValue::kind),
          field("generation", U64, GroupValue::generation),
          field("assignor", STR, GroupValue::assignor),
          field("emptySince", I64, GroupValue::emptySinceMs));

  private static final Codec<ResetOffset> RESET_VALUE =
      Messages.of(
          GroupRecordCodec::reset,
          field("resetTime", I64, ResetOffset::resetAtMs),
          field("offset", U64, ResetOffset::offset),
          field("previous", list(COMMIT_VALUE), reset -> reset.previous().stream().toList()));

  private static final Codec<List<Progress>> USED_TOPIC_VALUE =
      list(
          Messages.of(
              Progress::new,
              field("group", I64, Progress::group),
              field("partition", U32, Progress::partition),
              field("unfinished", U64, Progress::unfinished),
              field("finishedEnd", U64, Progress::finishedEnd)));

  private GroupRecordCodec() {}

  private record GroupValue(int kind, long generation, String assignor, long emptySinceMs) {}

  private static ResetOffset reset(long resetAtMs, long offset, List<CommittedOffset> previous) {
    check(offset, offset >= 0, "offset");
    check(previous, previous.size() <= 1, "previous");
    return new ResetOffset(resetAtMs, offset, previous.stream().findFirst());
  }

  /** The key's bytes, ready to be read. */
  public static ByteBuffer key(GroupRecord record) {
    BufferSink out = new BufferSink(64);
    switch (record.key()) {
      case GroupRecord.TransactionKey key -> STR.write(key.id(), begin(out, TRANSACTION));
      case CommitKey key -> COMMIT_KEY.write(key, begin(out, COMMIT));
      case DeliveryPageKey key -> DELIVERY_PAGE_KEY.write(key, begin(out, DELIVERY_PAGE));
      case GroupKey key -> GROUP_KEY.write(key, begin(out, GROUP));
      case MemberKey key -> {
        STR.write(key.group(), begin(out, key.type()));
        STR.write(key.member(), out);
      }
      case GroupRecord.UsedTopicKey key -> ID.write(key.topic(), begin(out, USED_TOPIC));
      case OpeningKey key -> begin(out, OPENING);
      case GroupRecord.ConfigKey key -> STR.write(key.group(), begin(out, CONFIG));
      case ResetKey key -> RESET_KEY.write(key, begin(out, RESET));
      case GroupRecord.RedrivenKey key -> {
        STR.write(key.group(), begin(out, REDRIVEN));
        PARTITION.write(key.partition(), out);
      }
      case GroupRecord.FailedKey key when key.isArchived() ->
          ARCHIVED_KEY.write(key, begin(out, ARCHIVED_FAILURES));
      case GroupRecord.FailedKey key -> {
        STR.write(key.group(), begin(out, REDRIVEN));
        PARTITION.write(FailedPageCodec.storedPartition(key), out);
      }
    }
    return out.toBuffer();
  }

  /** The value's bytes, ready to be read; empty for a tombstone. */
  public static Optional<ByteBuffer> value(GroupRecord record) {
    return switch (record) {
      case GroupRecord.Transactional(var value) ->
          Optional.of(BufferSink.encode(TransactionCodec.VALUE, value));
      case GroupRecord.Commit commit -> {
        BufferSink out = new BufferSink(64);
        COMMIT_VALUE.write(commit.value(), out);
        if (commit.value().leaderEpoch() >= 0) {
          out.u32(commit.value().leaderEpoch());
        } else if (!commit.value().deliveries().isEmpty()) {
          out.u32(CommittedOffset.NO_LEADER_EPOCH);
          DeliveriesCodec.write(commit.value().deliveries(), out);
        }
        yield Optional.of(out.toBuffer());
      }
      case GroupRecord.Group group -> {
        BufferSink out = new BufferSink(64);
        GROUP_VALUE.write(
            new GroupValue(
                group.kind(), group.generation(), group.assignor(), group.emptySinceMs()),
            out);
        group.state().ifPresent(state -> state.write(out));
        yield Optional.of(out.toBuffer());
      }
      case GroupRecord.MemberRecord member -> Optional.of(member.encode());
      case GroupRecord.Config config ->
          Optional.of(BufferSink.encode(GroupConfigCodec.VALUES, config.values()));
      case GroupRecord.Opening opening -> Optional.of(BufferSink.encode(U64, opening.number()));
      case GroupRecord.Reset reset -> {
        BufferSink out = new BufferSink(64);
        RESET_VALUE.write(reset.value(), out);
        reset
            .value()
            .previous()
            .filter(old -> !old.deliveries().isEmpty())
            .ifPresent(old -> DeliveriesCodec.write(old.deliveries(), out));
        yield Optional.of(out.toBuffer());
      }
      case GroupRecord.Redriven(var _, CommittedOffset value) -> {
        BufferSink out = new BufferSink(64);
        U64.write(value.offset(), out);
        if (!value.deliveries().isEmpty()) {
          DeliveriesCodec.write(value.deliveries(), out);
        }
        yield Optional.of(out.toBuffer());
      }
      case GroupRecord.DeliveryPage page -> {
        BufferSink out = new BufferSink(1024);
        DeliveriesCodec.write(page.ranges(), out);
        yield Optional.of(out.toBuffer());
      }
      case GroupRecord.FailedPage page -> Optional.of(FailedPageCodec.value(page));
      case GroupRecord.UsedTopic used ->
          Optional.of(BufferSink.encode(USED_TOPIC_VALUE, used.groups()));
      case GroupRecord.Tombstone tombstone -> Optional.empty();
    };
  }

  public static List<Header> headers(GroupRecord record) {
    return record instanceof GroupRecord.Config config
        ? GroupConfigCodec.headers(config.values())
        : List.of();
  }

  /** Completes a record that {@link #read} has returned. */
  public static GroupRecord withHeaders(GroupRecord record, List<Header> headers) {
    return record instanceof GroupRecord.Config(var key, var values)
        ? new GroupRecord.Config(key, GroupConfigCodec.withHeaders(values, headers))
        : record;
  }

  /**
   * The record of a key and a value.
   *
   * @param value empty for a tombstone
   * @throws MalformedException if they are no record of this version
   */
  public static GroupRecord read(
      List<GroupProtocol> protocols, ByteBuffer key, Optional<ByteBuffer> value) {
    GroupRecord.Key read = readKey(protocols, key.duplicate().order(ByteOrder.LITTLE_ENDIAN));
    if (value.isEmpty()) {
      return new GroupRecord.Tombstone(read);
    }
    return NegativeCommits.fromStored(
        readValue(protocols, read, value.get().duplicate().order(ByteOrder.LITTLE_ENDIAN)));
  }

  private static GroupRecord.Key readKey(List<GroupProtocol> protocols, ByteBuffer in) {
    int type = U8.read(in);
    int version = U8.read(in);
    if (version != VERSION) {
      throw new MalformedException("key type %d has unknown version %d".formatted(type, version));
    }
    return switch (type) {
      case TRANSACTION -> new GroupRecord.TransactionKey(STR.readAll(in));
      case COMMIT -> COMMIT_KEY.readAll(in);
      case DELIVERY_PAGE -> {
        DeliveryPageKey key = DELIVERY_PAGE_KEY.readAll(in);
        yield check(key, key.page() > 0, "page");
      }
      case ARCHIVED_FAILURES -> {
        GroupRecord.FailedKey key = ARCHIVED_KEY.readAll(in);
        yield check(key, key.isArchived(), "page");
      }
      case GROUP -> GROUP_KEY.readAll(in);
      case CONFIG -> new GroupRecord.ConfigKey(STR.readAll(in));
      case USED_TOPIC -> new GroupRecord.UsedTopicKey(ID.readAll(in));
      case OPENING -> {
        if (in.hasRemaining()) {
          throw new MalformedException(in.remaining() + " bytes too many");
        }
        yield new OpeningKey();
      }
      case RESET -> RESET_KEY.readAll(in);
      case REDRIVEN -> {
        String group = STR.read(in);
        PartitionId partition = PARTITION.readAll(in);
        yield FailedPageCodec.isPage(partition)
            ? FailedPageCodec.key(group, partition)
            : new GroupRecord.RedrivenKey(group, partition);
      }
      default -> {
        GroupProtocol.ofMemberKey(protocols, type);
        yield new MemberKey(type, STR.read(in), STR.readAll(in));
      }
    };
  }

  private static GroupRecord readValue(
      List<GroupProtocol> protocols, GroupRecord.Key key, ByteBuffer in) {
    return switch (key) {
      case GroupRecord.TransactionKey _ ->
          new GroupRecord.Transactional(TransactionCodec.VALUE.readAll(in));
      case CommitKey commit -> {
        CommittedOffset value = COMMIT_VALUE.read(in);
        if (in.hasRemaining()) {
          value = value.withLeaderEpoch(U32.read(in));
          if (value.leaderEpoch() == CommittedOffset.NO_LEADER_EPOCH && in.hasRemaining()) {
            value = DeliveriesCodec.read(value, in);
          } else {
            check(value, value.leaderEpoch() >= 0 && !in.hasRemaining(), "leaderEpoch");
          }
        }
        yield new GroupRecord.Commit(commit, value);
      }
      case GroupKey group -> {
        GroupValue value = GROUP_VALUE.read(in);
        var state = GroupProtocol.ofKind(protocols, value.kind()).readState(in);
        check(value, !in.hasRemaining(), "length");
        check(value, value.generation() >= 0, "generation");
        yield new GroupRecord.Group(
            group, value.kind(), value.generation(), value.assignor(), value.emptySinceMs(), state);
      }
      case MemberKey member ->
          GroupProtocol.ofMemberKey(protocols, member.type()).readMember(member, in);
      case GroupRecord.ConfigKey config ->
          new GroupRecord.Config(config, GroupConfigCodec.VALUES.readAll(in));
      case OpeningKey opening -> new GroupRecord.Opening(U64.readAll(in));
      case GroupRecord.UsedTopicKey used ->
          new GroupRecord.UsedTopic(used, USED_TOPIC_VALUE.readAll(in));
      case ResetKey reset -> new GroupRecord.Reset(reset, readReset(in));
      case DeliveryPageKey page -> new GroupRecord.DeliveryPage(page, DeliveriesCodec.read(0, in));
      case GroupRecord.FailedKey failed -> FailedPageCodec.read(failed, in);
      case GroupRecord.RedrivenKey redriven -> {
        var value = new CommittedOffset(U64.read(in), 0, 0, "");
        check(value, value.offset() >= 0, "offset");
        yield new GroupRecord.Redriven(
            redriven, in.hasRemaining() ? DeliveriesCodec.read(value, in) : value);
      }
    };
  }

  private static ResetOffset readReset(ByteBuffer in) {
    ResetOffset reset = RESET_VALUE.read(in);
    if (!in.hasRemaining()) {
      return reset;
    }
    check(reset, reset.previous().isPresent(), "length");
    return new ResetOffset(
        reset.resetAtMs(),
        reset.offset(),
        reset.previous().map(old -> DeliveriesCodec.read(old, in)));
  }

  /** Returns the value, or throws {@link MalformedException} if its field is not legal. */
  public static <T> T check(T value, boolean legal, String field) {
    if (!legal) {
      throw new MalformedException(field + " out of bounds: " + value);
    }
    return value;
  }

  private static Sink begin(Sink out, int type) {
    out.u8(type);
    out.u8(VERSION);
    return out;
  }
}
