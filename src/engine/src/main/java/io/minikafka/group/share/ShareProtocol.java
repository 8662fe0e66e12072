package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Group;
import io.minikafka.group.GroupEvent.LogStarts;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.Groups;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Kafka's share group protocol (KIP-932). Each member has its own record in the offsets log. */
public enum ShareProtocol implements GroupProtocol {
  INSTANCE;

  /** The name of Kafka's assignor, which tools expect. */
  public static final String ASSIGNOR = "simple";

  static final int MEMBER_KEY_TYPE = 8;

  /** A snapshot of a group for ShareGroupDescribe. Immutable. */
  public record View(int epoch, List<ShareMember> members) {}

  /** Empty unless there is a share group of that name. */
  public static Optional<View> describe(Groups groups, String group) {
    return groups
        .find(group, ShareGroup.class)
        .map(found -> new View(found.epoch(), List.copyOf(found.members())));
  }

  /** The sorted topics in which each share group has offsets, by group. Omits groups with none. */
  public static SortedMap<String, List<String>> queues(Groups groups) {
    SortedMap<String, List<String>> queues = new TreeMap<>();
    groups.findAll(ShareGroup.class).forEach(group -> queues.put(group.name, group.topicNames()));
    queues.values().removeIf(List::isEmpty);
    return queues;
  }

  /** A partition in which records wait for their dead letters. Immutable. */
  public record Failures(
      String group, GroupConfig config, PartitionId partition, List<DeliveredRange> due) {
    public Stream<DeliveredRange> ranges() {
      return due.stream();
    }

    public long count() {
      return ranges().mapToLong(DeliveredRange::length).sum();
    }
  }

  /** The dead letters that all groups have yet to write. */
  public static List<Failures> failures(Groups groups) {
    return groups
        .findAll(ShareGroup.class)
        .filter(group -> !groups.config(group.name).deadLetterTopic().isEmpty())
        .flatMap(group ->
            group.offsets.partitions().stream()
                .map(id ->
                    new Failures(
                        group.name,
                        groups.config(group.name),
                        id,
                        group.offsets.pages(id).awaitingDeadLetters())))
        .filter(failures -> failures.count() > 0)
        .toList();
  }

  /** See {@link GroupRecord.Redriven}. */
  public static Map<PartitionId, CommittedOffset> redriven(Groups groups, String group) {
    return groups
        .find(group, ShareGroup.class)
        .map(found -> Map.copyOf(found.offsets.redriven()))
        .orElse(Map.of());
  }

  /** See {@link Purge.Scope}. */
  public static long requeues(Groups groups, String group) {
    return groups.find(group, ShareGroup.class).map(found -> found.requeues).orElse(0L);
  }

  /** The group's failed jobs, except those that wait for their dead letters. */
  public static List<PartitionFailures> failed(Groups groups, String group, LogStarts starts) {
    return groups
        .find(group, ShareGroup.class)
        .map(found -> PartitionFailures.of(found, id -> starts.start(id).orElse(0)))
        .orElse(List.of());
  }

  /** A group that has a dead-letter topic, or archived failures. */
  public record Upkeep(String group, String deadLetterTopic, boolean hasArchive) {}

  public static List<Upkeep> upkeep(Groups groups) {
    return groups
        .findAll(ShareGroup.class)
        .map(group ->
            new Upkeep(
                group.name,
                group.config().deadLetterTopic(),
                !group.offsets.failed.archive.isEmpty()))
        .filter(one -> one.hasArchive || !one.deadLetterTopic.isEmpty())
        .toList();
  }

  @Override
  public int kind() {
    return GroupRecord.Group.SHARE;
  }

  @Override
  public Group newGroup(GroupTable table, String name) {
    return new ShareGroup(table, name);
  }

  @Override
  public boolean hasMemberKeyType(int type) {
    return type == MEMBER_KEY_TYPE;
  }

  @Override
  public GroupRecord.MemberRecord readMember(GroupRecord.MemberKey key, ByteBuffer in) {
    ShareMember value = ShareMemberRecord.CODEC.readAll(in);
    GroupRecordCodec.check(value, value.id().equals(key.member()), "member");
    return new ShareMemberRecord(key, value);
  }
}
