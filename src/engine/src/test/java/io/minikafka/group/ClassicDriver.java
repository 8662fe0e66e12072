package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.group.classic.ClassicProtocol;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.classic.ClassicResponse.Joined;
import io.minikafka.group.classic.ClassicResponse.MemberIdRequired;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Status;
import io.minikafka.group.result.GroupResult.Statuses;
import io.minikafka.group.result.Step;
import io.minikafka.transaction.PartitionOffset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Drives the group "g" with a fake clock, and keeps its encoded log for replays. */
final class ClassicDriver {
  static final int SESSION_MS = 1_000;
  static final int REBALANCE_MS = 3_000;
  static final int WINDOW_MS = 50;
  static final PartitionId PARTITION = new PartitionId(new UUID(1, 1), 0);
  private static final GroupConfig DEFAULTS =
      new GroupConfig(
          Map.of(), Map.of(GroupConfigKey.CONSUMER_SESSION_TIMEOUT_MS, "" + SESSION_MS));
  static final GroupLimits LIMITS =
      new GroupLimits(
          10, 0, 5, 10, 200, 4096, 100, 60_000, WINDOW_MS, 1_000, 20, 65_536, false, DEFAULTS);
  private static final TopicsView TOPICS =
      TopicsView.of(List.of(new TopicsView.TopicView("t", PARTITION.topicId(), 1, false)));

  final Map<Long, CompletableFuture<Object>> waiting = new HashMap<>();
  final List<GroupRecord> log = new ArrayList<>();
  Groups groups;
  TopicsView topics = TOPICS;
  private long nowMs;
  private long deadlineMs;
  private long tickets;

  ClassicDriver() {
    restart();
  }

  void restart() {
    waiting.values().forEach(response -> response.complete("disconnected"));
    waiting.clear();
    groups = replay(true);
    keep(groups.opened(topics, Optional.empty(), nowMs, nowMs));
  }

  Groups replay(boolean compacted) {
    var latest = new LinkedHashMap<GroupRecord.Key, GroupRecord>();
    log.forEach(record -> latest.putLast(record.key(), record));
    Groups replayed = new Groups(GroupProtocols.ALL, LIMITS, TestLimits.TRANSACTIONS);
    (compacted ? latest.values() : log).forEach(replayed::replay);
    return replayed;
  }

  long nowMs() {
    return nowMs;
  }

  void advance(long ms) {
    long untilMs = nowMs + ms;
    while (deadlineMs <= untilMs) {
      nowMs = Math.max(nowMs, deadlineMs);
      tell(new GroupEvent.Tick());
    }
    nowMs = untilMs;
  }

  void tell(GroupEvent event) {
    keep(groups.on(event, nowMs, nowMs));
  }

  /** Completes with the error if the result is only that, and otherwise with the result. */
  CompletableFuture<Object> ask(LongFunction<GroupEvent> event) {
    var response = new CompletableFuture<Object>();
    waiting.put(++tickets, response);
    tell(event.apply(tickets));
    return response;
  }

  private void keep(Step step) {
    for (GroupRecord record : step.records()) {
      log.add(
          GroupRecordCodec.read(
              GroupProtocols.ALL, GroupRecordCodec.key(record), GroupRecordCodec.value(record)));
    }
    deadlineMs = step.nextDeadlineMs();
    for (Answer answer : step.answers()) {
      Objects.requireNonNull(waiting.remove(answer.ticket()), "answered twice")
          .complete(
              switch (answer.result()) {
                case Status(var error) -> error;
                case Statuses(var errors) -> errors.getFirst();

                case GroupResult.Refused refused -> refused.error();
                case GroupResult other -> other;
              });
    }
  }

  private CompletableFuture<Object> send(GroupRequest request) {
    return ask(ticket -> new GroupEvent.Request(ticket, "g", request));
  }

  Object joinNative() {
    return ask(ticket ->
            new NativeRequest.Join(
                ticket, 1, 1, "g", "n", "", SESSION_MS, SESSION_MS, "", List.of("t")))
        .getNow("waiting");
  }

  GroupMetadata metadata() {
    return ClassicProtocol.describe(groups, "g").orElseThrow();
  }

  static Bytes bytes(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
  }

  Client client(String instance, String... protocols) {
    return new Client(instance, protocols.length == 0 ? List.of("range") : List.of(protocols));
  }

  /**
   * Remembers what its last join returned. As the leader it assigns each member "id@generation".
   */
  final class Client {
    final String instance;
    final List<String> protocols;
    String id = "";
    String subscription = "opaque";
    String padding = "";
    boolean modern;
    int generation = -1;
    Joined joined;

    Client(String instance, List<String> protocols) {
      this.instance = instance;
      this.protocols = protocols;
    }

    CompletableFuture<Object> join() {
      var offered =
          protocols.stream().map(name -> new Protocol(name, bytes(subscription))).toList();
      var member =
          new MemberMetadata(
              id, instance, "c", "h", SESSION_MS, REBALANCE_MS, offered, Bytes.EMPTY);
      return send(new ClassicRequest.Join(member, "consumer", modern, modern))
          .thenApply(this::remember);
    }

    private Object remember(Object response) {
      if (response instanceof Joined result) {
        joined = result;
        id = result.member();
        generation = result.generation();
      } else if (response instanceof MemberIdRequired(String required)) {
        id = required;
      }
      return response;
    }

    CompletableFuture<Object> sync() {
      Map<String, Bytes> assignments = new HashMap<>();
      joined
          .members()
          .forEach(member ->
              assignments.put(member.id(), bytes(member.id() + "@" + generation + padding)));
      return send(
          new ClassicRequest.Sync(
              identity(), generation, Optional.empty(), Optional.empty(), assignments));
    }

    Object heartbeat() {
      return send(new ClassicRequest.Heartbeat(identity(), generation)).resultNow();
    }

    Object commit(long offset) {
      return send(new KafkaCommit(
              identity(), generation, List.of(new PartitionOffset(PARTITION, offset, 7, ""))))
          .resultNow();
    }

    Object leave() {
      return send(new ClassicRequest.Leave(List.of(identity()))).resultNow();
    }

    private MemberIdentity identity() {
      return new MemberIdentity(id, instance);
    }
  }
}
