package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.Step;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Drives the share group "g" on one topic with a fake clock, and keeps its encoded log. */
final class ShareDriver {
  static final int LOCK_MS = 1_000;
  static final int SESSION_MS = 100_000;
  static final int LIMIT = 5;
  static final int MAX_LOCKS = 100;
  static final PartitionId PARTITION = new PartitionId(new UUID(1, 1), 0);

  private static final GroupConfig DEFAULTS =
      new GroupConfig(
          Map.of(),
          Map.of(
              GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, "" + LOCK_MS,
              GroupConfigKey.SHARE_SESSION_TIMEOUT_MS, "" + SESSION_MS,
              GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS, "" + MAX_LOCKS,
              GroupConfigKey.SHARE_RETRY_BACKOFF_MS, "0"));

  final List<GroupRecord> log = new ArrayList<>();
  Consumer<GroupNews> onNews = _ -> {};
  Groups groups;
  int partitions = 1;
  long logStart;
  long logEnd;
  long nowMs;
  int format = FormatVersion.LATEST;

  // Deliberate faults.
  Predicate<GroupEvent> losesRecordsOf = _ -> false;
  int clockSpeed = 1;

  private final GroupLimits limits;
  private final Map<Long, CompletableFuture<GroupResult>> waiting = new HashMap<>();
  private long deadlineMs;
  private long tickets;

  ShareDriver(long maxBytes) {
    this(maxBytes, DEFAULTS);
  }

  ShareDriver(long maxBytes, GroupConfig defaults) {
    limits =
        new GroupLimits(
            10, 0, 5, 10, 200, 4096, 100, 60_000, 0, 1_000, 20, maxBytes, true, defaults);
    restart();
  }

  /** Parked fetches get no response. */
  void restart() {
    waiting.clear();
    groups = replay();
    groups.useFormat(format);
    keep(groups.opened(topics(), Optional.empty(), nowMs * clockSpeed, nowMs), true);
  }

  TopicsView topics() {
    return TopicsView.of(
        List.of(new TopicsView.TopicView("t", PARTITION.topicId(), partitions, false)));
  }

  /** From the compacted log. */
  Groups replay() {
    var latest = new LinkedHashMap<GroupRecord.Key, GroupRecord>();
    log.forEach(record -> latest.putLast(record.key(), record));
    Groups replayed = new Groups(GroupProtocols.ALL, limits, TestLimits.TRANSACTIONS);
    latest.values().forEach(replayed::replay);
    return replayed;
  }

  void advance(long ms) {
    long untilMs = nowMs + ms;
    while (deadlineMs <= untilMs * clockSpeed) {
      nowMs = Math.max(nowMs, Math.ceilDiv(deadlineMs, clockSpeed));
      tell(new GroupEvent.Tick());
    }
    nowMs = untilMs;
  }

  void tell(GroupEvent event) {
    groups.useFormat(format);
    keep(groups.on(event, nowMs * clockSpeed, nowMs), !losesRecordsOf.test(event));
  }

  CompletableFuture<GroupResult> ask(LongFunction<GroupEvent> event) {
    return ask(event, _ -> {});
  }

  /** {@code done} runs in the order of the responses, and its failures reach the test. */
  CompletableFuture<GroupResult> ask(LongFunction<GroupEvent> event, Consumer<GroupResult> done) {
    var response =
        new CompletableFuture<GroupResult>() {
          @Override
          public boolean complete(GroupResult result) {
            done.accept(result);
            return super.complete(result);
          }
        };
    waiting.put(++tickets, response);
    tell(event.apply(tickets));
    return response;
  }

  private void keep(Step step, boolean written) {
    for (GroupRecord record : written ? step.records() : List.<GroupRecord>of()) {
      log.add(
          GroupRecordCodec.read(
              GroupProtocols.ALL, GroupRecordCodec.key(record), GroupRecordCodec.value(record)));
    }
    deadlineMs = step.nextDeadlineMs();
    step.news().forEach(onNews);
    for (Answer answer : step.answers()) {
      Objects.requireNonNull(waiting.remove(answer.ticket()), "answered twice")
          .complete(answer.result());
    }
  }

  CompletableFuture<GroupResult> send(GroupRequest request) {
    return ask(ticket -> new GroupEvent.Request(ticket, "g", request));
  }

  GroupResult heartbeat(String member, int epoch) {
    List<String> topics = epoch == 0 ? List.of("t") : null;
    return send(new ShareRequest.Heartbeat(member, epoch, null, "c", "h", topics)).resultNow();
  }

  Worker join(String member) {
    assertInstanceOf(ShareResponse.Accepted.class, heartbeat(member, 0));
    return new Worker(member, 1);
  }

  void configure(GroupConfigKey key, Object value) {
    assertInstanceOf(
        GroupResult.Configured.class,
        ask(ticket ->
                new AdminEvent.AlterConfig(
                    ticket, "g", Map.of(key, value.toString()), Set.of(), false))
            .resultNow());
  }

  void append(int records) {
    logEnd += records;
    send(new ShareRequest.Appended(List.of(PARTITION))).resultNow();
  }

  ShareRequest.Fetch request(
      Worker worker, int maxRecords, int waitMs, List<Acknowledgement> acks) {
    return request(worker, maxRecords, waitMs, acks, SendState.SENT);
  }

  ShareRequest.Fetch request(
      Worker worker, int maxRecords, int waitMs, List<Acknowledgement> acks, SendState send) {
    var demand =
        new ShareRequest.Demand(
            List.of(PARTITION),
            maxRecords,
            waitMs,
            Map.of(),
            _ -> Optional.of(new LogBounds(logStart, logEnd, logEnd)),
            send);
    return new ShareRequest.Fetch(
        worker, acks.isEmpty() ? Map.of() : Map.of(PARTITION, acks), demand, false);
  }

  /** Takes one job as an HTTP worker does, in any group. */
  ShareResponse.Outcome take(String group, UUID token) {
    var fetch = request(Worker.withToken("http:ann:t", token), 1, 0, List.of());
    var join = new ShareRequest.JoinAndFetch("t", fetch);
    GroupResult result = ask(ticket -> new GroupEvent.Request(ticket, group, join)).resultNow();
    return assertInstanceOf(ShareResponse.Fetched.class, result).outcome();
  }

  Optional<DeliveredRange> take(UUID token) {
    var acquired = assertInstanceOf(ShareResponse.Acquired.class, take("g", token));
    return acquired.ranges().getOrDefault(PARTITION, List.of()).stream().findFirst();
  }

  /** Returns false if the receipt is stale. */
  boolean settle(long offset, UUID token, Acknowledgement.Action action) {
    var one = new ShareRequest.Settlement(PARTITION, offset, token, action);
    GroupResult result = send(new ShareRequest.Settle(List.of(one), Optional.empty())).resultNow();
    var settled = assertInstanceOf(ShareResponse.Settled.class, result);
    return settled.refusal().isEmpty()
        ? settled.attempts().getFirst() > 0
        : fail(settled.toString());
  }

  void close(Worker worker) {
    send(new ShareRequest.Fetch(worker, Map.of(), ShareRequest.Demand.NONE, true)).resultNow();
  }

  static List<DeliveredRange> acquired(GroupResult result) {
    return ((ShareResponse.Fetched) result).outcome() instanceof ShareResponse.Acquired(var ranges)
        ? ranges.getOrDefault(PARTITION, List.of())
        : List.of();
  }

  CommittedOffset stored() {
    return groups.positions("g").orElseThrow().commits().get(PARTITION);
  }
}
