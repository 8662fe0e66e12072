package io.minikafka.broker.jobs;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.share.ShareFetch;
import io.minikafka.broker.share.ShareSession;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.partition.Partition;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One {@link JobRequest}, on one thread. It repeats a {@link ShareFetch} until that delivers jobs
 * or the wait is over. The settlements travel with the first fetch, or alone if none may start.
 *
 * <p>A fetch can acquire an offset that has no record, such as a transaction's marker, or one that
 * cannot be read. Another fetch then follows even after the wait, because an empty response
 * promises that no job was available. For the same reason, a partition that failed is reported if
 * the others have no job.
 */
final class JobFetch<H> implements ShareFetch.TokenWorker {
  /** The fetcher delays a read this long for a quota. A longer delay is left to the client. */
  private static final int MAX_QUOTA_DELAY_MS = 500;

  private static final Refusal POSTPONED =
      Refusal.of(BrokerError.PARTITION_OFFLINE, "The next job cannot be read yet; retry");

  private static final Refusal UNSETTLED =
      Refusal.of(BrokerError.COORDINATOR_LOADING, "The group coordinator is unavailable; retry");

  private final DataSessions sessions;
  private final DataPlane data;
  private final Session session;
  private final ShareSession share;
  private final String group;
  private final String topic;
  private final JobRequest<H> request;
  private final Settlements settlements;
  private final UUID token;
  private final long deadlineNanos;
  private final Consumer<Reply<Jobs<H>>> done;

  /** The partitions that later fetches of this request leave out. */
  private final Map<PartitionId, Refusal> failed = new LinkedHashMap<>();

  /** Written by the thread that reads the records, before the fetch responds. */
  private final Map<PartitionId, List<Found<H>>> read = new HashMap<>();

  /** The receipts that are gone. Null until the coordinator has applied the settlements. */
  private @Nullable Result<Settlements.Outcome> settled;

  private @Nullable ShareFetch fetch;
  private boolean abandoned;
  private boolean finished;

  private record Found<H>(long offset, H head, int valueAt, int valueBytes) {}

  JobFetch(
      DataSessions sessions,
      DataSession session,
      JobRequest<H> request,
      UUID token,
      Consumer<Reply<Jobs<H>>> done) {
    this.sessions = sessions;
    this.data = sessions.data();
    this.session = session;
    this.group = request.group();
    this.topic = request.topic();
    this.request = request;
    this.settlements = new Settlements(sessions, group, request.settlements());
    this.settled = settles() ? null : Result.done(new Settlements.Outcome(List.of(), 0));
    String member = "http:" + session.caller().principal() + ":" + topic;
    this.share = session.shares().open(group, Worker.withToken(member, token));
    this.token = token;
    this.deadlineNanos =
        data.timers().nanoTime() + MILLISECONDS.toNanos(settles() ? 0 : request.waitMs());
    this.done = done;
  }

  private boolean settles() {
    return !request.settlements().isEmpty();
  }

  /** Runs before each fetch, because the ACLs and the topic can change during a wait. */
  void start() {
    Optional<Refusal> denied =
        session
            .access()
            .check(READ, GROUP, group)
            .or(() -> session.access().check(READ, TOPIC, topic))
            .or(this::checkReceipts);
    if (denied.isPresent()) {
      finish(Reply.failure(denied.get()));
      return;
    }
    switch (admit()) {
      case Result.Refused<Topic>(Refusal why) -> finishWithoutJob(Optional.of(why));
      case Result.Done<Topic>(Topic readable) -> fetchFrom(readable);
    }
  }

  /** Waits for the settlements' result, because only that tells which error texts to keep. */
  void abandon() {
    abandoned = true;
    if (settled != null) {
      finish(new Reply.Abandoned<>());
    }
  }

  /** The rights to this group and topic must not reach others. A deleted topic has no locks. */
  private Optional<Refusal> checkReceipts() {
    return request.settlements().stream()
        .map(Settlement::receipt)
        .filter(receipt ->
            !receipt.group().equals(group)
                || !data.topics().nameOf(receipt.partition().topicId()).orElse(topic).equals(topic))
        .findFirst()
        .map(receipt ->
            Refusal.of(
                BrokerError.INVALID_REQUEST,
                "The receipt '%s' belongs to another group or topic"
                    .formatted(Echo.of(receipt.text()))));
  }

  private Result<Topic> admit() {
    if (sessions.isStopping()) {
      return Result.refused(BrokerError.SHUTTING_DOWN, "The broker is shutting down");
    }
    if (session.fetchDelayMs() > MAX_QUOTA_DELAY_MS) {
      return Result.refused(BrokerError.THROTTLED, "The user's fetch quota is used up; retry");
    }
    return data.topics()
        .topic(topic)
        .filter(one -> !one.isInternal())
        .map(this::checkNotSchedule)
        .orElseGet(() -> Result.refused(Refusal.unknownTopic(topic)));
  }

  /** A schedule's own records include the jobs that are cancelled or not due yet. */
  private Result<Topic> checkNotSchedule(Topic found) {
    Optional<String> target = found.entry().own().scheduleTarget();
    return target.isEmpty()
        ? Result.done(found)
        : Result.refused(
            BrokerError.INVALID_REQUEST,
            "Topic '%s' is a schedule; take its due jobs from its target '%s'"
                .formatted(topic, target.get()));
  }

  private void fetchFrom(Topic found) {
    // The token is random, so a backlog in one partition cannot starve the others.
    List<PartitionId> partitions = rotated(found.partitions(), token.hashCode());
    failed.keySet().removeIf(id -> !id.topicId().equals(found.id()));
    if (!failed.isEmpty()) {
      partitions = partitions.stream().filter(id -> !failed.containsKey(id)).toList();
    }
    if (request.maxJobs() == 0) {
      // Only the coordinator knows the lock duration, so it is asked even without settlements.
      settled = null;
    }
    if (partitions.isEmpty() || request.maxJobs() == 0) {
      finishWithoutJob(failed.values().stream().findFirst());
      return;
    }
    fetch =
        ShareFetch.ofRecords(
            share, found, partitions, request.maxJobs(), waitLeftMs(), this, this::onReply);
    fetch.start();
  }

  /** Returns a view, whose memory does not grow with the topic. */
  private static List<PartitionId> rotated(List<Partition> all, long distance) {
    return new AbstractList<>() {
      @Override
      public PartitionId get(int index) {
        return all.get(Math.floorMod(index - distance, all.size())).id();
      }

      @Override
      public int size() {
        return all.size();
      }
    };
  }

  private int waitLeftMs() {
    return Math.clamp(
        NANOSECONDS.toMillis(deadlineNanos - data.timers().nanoTime()), 0, Integer.MAX_VALUE);
  }

  @Override
  public ShareRequest toEvent(ShareRequest.Fetch demand) {
    var take = new ShareRequest.JoinAndFetch(topic, demand);
    return settled == null ? settlements.toEvent(Optional.of(take)) : take;
  }

  @Override
  public Optional<ShareResponse.Fetched> onResult(GroupResult result) {
    if (result instanceof ShareResponse.Settled both) {
      settled = settlements.onSettled(both);
      if (abandoned) {
        abandon();
        return Optional.empty();
      }
      return both.taken();
    }
    return Optional.of((ShareResponse.Fetched) result);
  }

  @Override
  public void onRecords(PartitionId partition, List<RecordView> records) {
    read.put(partition, records.stream().map(this::describe).toList());
  }

  private Found<H> describe(RecordView record) {
    int valueBytes = record.value().map(Bytes::length).orElse(0);
    int valueAt = record.at() + record.bytes() - valueBytes;
    return new Found<>(record.offset(), request.describe().apply(record), valueAt, valueBytes);
  }

  private void onReply(Reply<ShareFetch.Response> reply) {
    if (!(reply instanceof Reply.Answer<ShareFetch.Response>(var response))) {
      finish(reply.map(_ -> Jobs.none(new Settlements.Outcome(List.of(), 0))));
    } else if (settled == null) {
      // The coordinator has failed, and may or may not have applied the settlements.
      finish(Reply.failure(response.fetchErrors().values().stream().findAny().orElse(UNSETTLED)));
    } else if (!response.deliveries().isEmpty()) {
      deliver(Objects.requireNonNull(fetch), response, settled);
    } else if (!finished) {
      if (response.lockMs() > 0) {
        settled = settled.map(done -> new Settlements.Outcome(done.gone(), response.lockMs()));
      }
      fetchAgain(Objects.requireNonNull(fetch), response.fetchErrors());
    }
  }

  private void deliver(
      ShareFetch source, ShareFetch.Response response, Result<Settlements.Outcome> gone) {
    List<Job<H>> jobs = new ArrayList<>();
    response
        .deliveries()
        .forEach((id, delivery) -> {
          Iterator<Found<H>> records = Objects.requireNonNull(read.get(id)).iterator();
          for (DeliveredRange range : delivery.acquired()) {
            for (long i = 0; i < range.length(); i++) {
              Found<H> one = records.next();
              var value = new JobBytes(delivery.records(), one.valueAt, one.valueBytes);
              var receipt = new Receipt(group, id, one.offset, token);
              jobs.add(new Job<>(receipt, range.count(), one.head, value));
            }
          }
        });
    List<Blob> entries =
        response.deliveries().values().stream().map(ShareFetch.Delivery::records).toList();
    // The coordinator takes no job after a refused settlement.
    finish(
        Reply.of(
            gone.map(list ->
                new Jobs<>(jobs, entries, response.lockMs(), list.gone(), source::giveBack))));
  }

  private void fetchAgain(ShareFetch previous, Map<PartitionId, Refusal> errors) {
    errors.forEach(
        (id, why) -> failed.put(id, previous.hasAcquired() ? inPartition(id, why) : why));
    if (waitLeftMs() > 0) {
      start();
    } else if (previous.hasAcquired()) {
      previous.postponed().forEach(id -> failed.putIfAbsent(id, POSTPONED));
      start();
    } else {
      finishWithoutJob(failed.values().stream().findFirst());
    }
  }

  /** Adds what a Kafka client learns from the other fields of its response. */
  private Refusal inPartition(PartitionId id, Refusal why) {
    return Refusal.of(
        why.error(), "%s-%d: %s (%s)".formatted(topic, id.partition(), why.message(), why.error()));
  }

  /** A request that settles gets no error for its take, because a retry would find all gone. */
  private void finishWithoutJob(Optional<Refusal> why) {
    if (settled == null) {
      var _ =
          settlements
              .apply()
              .thenAcceptAsync(gone -> finish(Reply.of(gone.map(Jobs::none))), session.peer());
    } else {
      finish(
          why.isEmpty() || settles()
              ? Reply.of(settled.map(Jobs::none))
              : Reply.failure(why.get()));
    }
  }

  private void finish(Reply<Jobs<H>> reply) {
    if (finished) {
      return;
    }
    finished = true;
    if (!(reply instanceof Reply.Abandoned<?>)) {
      // Closing the session would otherwise release the jobs' locks.
      share.remove();
    }
    session.close();
    done.accept(reply);
  }
}
