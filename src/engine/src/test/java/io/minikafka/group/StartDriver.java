package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.Step;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.StartQueue;
import io.minikafka.group.share.Worker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Drives several groups on the topic "t", whose two partitions have the same offsets. */
final class StartDriver {
  static final long RETENTION_MS = 1_000_000;

  /** The compacted offsets log. */
  final Map<GroupRecord.Key, GroupRecord> log = new LinkedHashMap<>();

  TopicView topic = new TopicView("t", new UUID(1, 1), 2, false);
  Groups groups;
  int format = FormatVersion.LATEST;
  long logStart;
  long logEnd;
  long nowMs;

  /** A deliberate fault. */
  Predicate<GroupRecord> loses = _ -> false;

  private final GroupLimits limits;
  private long tokens;

  StartDriver(int maxGroups, long maxBytes) {
    limits =
        new GroupLimits(
            maxGroups,
            0,
            5,
            10,
            200,
            4096,
            100,
            60_000,
            0,
            RETENTION_MS,
            20,
            maxBytes,
            true,
            GroupConfig.DEFAULT);
    restart();
  }

  void restart() {
    groups = new Groups(GroupProtocols.ALL, limits, TestLimits.TRANSACTIONS);
    groups.useFormat(format);
    groups.useLogs(_ -> OptionalLong.of(logStart), _ -> OptionalLong.of(logEnd));
    log.values().stream().filter(loses.negate()).forEach(groups::replay);
    keep(groups.opened(TopicsView.of(List.of(topic)), Optional.empty(), nowMs, nowMs));
  }

  void replaceTopic(UUID id) {
    topic = new TopicView("t", id, 2, false);
    logStart = 0;
    logEnd = 0;
    tell(new GroupEvent.TopicsChanged(TopicsView.of(List.of(topic))));
  }

  Step tell(GroupEvent event) {
    return keep(groups.on(event, nowMs, nowMs));
  }

  private Step keep(Step step) {
    for (GroupRecord record : step.records()) {
      log.remove(record.key());
      log.put(
          record.key(),
          GroupRecordCodec.read(
              GroupProtocols.ALL, GroupRecordCodec.key(record), GroupRecordCodec.value(record)));
    }
    log.values().removeIf(GroupRecord.Tombstone.class::isInstance);
    return step;
  }

  GroupResult ask(GroupEvent event) {
    return tell(event).answers().getFirst().result();
  }

  GroupResult send(String group, GroupRequest request) {
    return ask(new GroupEvent.Request(1, group, request));
  }

  PartitionId partition(int number) {
    return new PartitionId(topic.id(), number);
  }

  Optional<LogBounds> bounds(PartitionId partition) {
    return Optional.of(new LogBounds(logStart, logEnd, logEnd));
  }

  void heartbeat(String group, int epoch) {
    var beat = new ShareRequest.Heartbeat("m", epoch, null, "c", "h", List.of("t"));
    assertInstanceOf(ShareResponse.Accepted.class, send(group, beat));
  }

  /**
   * A worker takes up to this many jobs of a partition, accepts those that {@code accepts} chooses,
   * and leaves the group. Returns the refusal, or null.
   */
  GroupResult.@Nullable Refused work(
      String group, boolean http, int number, int jobs, Predicate<Long> accepts) {
    return work(group, http, number, jobs, accepts, Acknowledgement.Action.FINISH);
  }

  GroupResult.@Nullable Refused work(
      String group,
      boolean http,
      int number,
      int jobs,
      Predicate<Long> chosen,
      Acknowledgement.Action action) {
    Worker worker = http ? Worker.withToken("m", new UUID(0, ++tokens)) : new Worker("m", 1);
    PartitionId id = partition(number);
    var demand =
        new ShareRequest.Demand(List.of(id), jobs, 0, Map.of(), this::bounds, SendState.SENT);
    var fetch = new ShareRequest.Fetch(worker, Map.of(), demand, false);
    if (!http) {
      heartbeat(group, ShareRequest.Heartbeat.JOIN);
    }
    GroupResult result = send(group, http ? new ShareRequest.JoinAndFetch("t", fetch) : fetch);
    if (result instanceof GroupResult.Refused refused) {
      return refused;
    }
    var acquired = (ShareResponse.Acquired) ((ShareResponse.Fetched) result).outcome();
    List<Acknowledgement> acks =
        acquired.ranges().getOrDefault(id, List.of()).stream()
            .flatMap(range -> LongStream.range(range.first(), range.end()).boxed())
            .filter(chosen)
            .map(offset -> new Acknowledgement(offset, offset + 1, action))
            .toList();
    var close =
        new ShareRequest.Fetch(
            worker, acks.isEmpty() ? Map.of() : Map.of(id, acks), ShareRequest.Demand.NONE, true);
    assertEquals(Map.of(), ((ShareResponse.Fetched) send(group, close)).rejected());
    heartbeat(group, ShareRequest.Heartbeat.LEAVE);
    return null;
  }

  GroupResult declare(String group, @Nullable OffsetReset start) {
    return send(group, new StartQueue("t", Optional.ofNullable(start), this::bounds, false));
  }

  /** Like {@link #reset}, and then makes it a share group. */
  void resetQueue(String group, long offset) {
    reset(group, offset);
    heartbeat(group, ShareRequest.Heartbeat.JOIN);
    heartbeat(group, ShareRequest.Heartbeat.LEAVE);
  }

  /** Sets the offsets of both partitions. A new group is a consumer group. */
  void reset(String group, long offset) {
    var changes =
        topic.partitionIds().stream()
            .map(id -> new AdminEvent.OffsetChange(id, commit(group, id), offset, 0, ""))
            .toList();
    var set =
        new AdminEvent.SetOffsets(
            1,
            group,
            changes,
            false,
            false,
            OptionalLong.empty(),
            _ -> OptionalLong.of(logStart),
            _ -> OptionalLong.of(logEnd));
    assertInstanceOf(GroupResult.OffsetsSet.class, ask(set));
  }

  void delete(String group) {
    assertInstanceOf(
        GroupResult.OffsetsSet.class, ask(new GroupEvent.DeleteGroup(1, group, false)));
  }

  Optional<CommittedOffset> commit(String group, PartitionId id) {
    return groups.positions(group).map(at -> at.commits().get(id));
  }

  /** The group's first unfinished offsets, in the partitions where it has one. */
  List<Long> offsets(String group) {
    return topic.partitionIds().stream()
        .flatMap(id -> commit(group, id).stream())
        .map(CommittedOffset::offset)
        .toList();
  }
}
