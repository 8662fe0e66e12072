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
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.share.ShareFetch;
import io.minikafka.broker.share.ShareSession;
import io.minikafka.codec.Bytes;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.share.Worker;
import io.minikafka.partition.Partition;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.AbstractList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request for the next job, on one thread. It repeats a {@link ShareFetch} of one record until
 * that delivers a job or the wait is over.
 *
 * <p>A fetch can acquire an offset that has no record, such as a transaction's marker, or one that
 * cannot be read. Another fetch then follows even after the wait, because an empty response
 * promises that no job was available. For the same reason, a partition that failed is reported if
 * the others have no job.
 */
final class JobFetch<H> {
  /** The fetcher delays a read this long for a quota. A longer delay is left to the client. */
  private static final int MAX_QUOTA_DELAY_MS = 500;

  private static final Refusal POSTPONED =
      Refusal.of(BrokerError.PARTITION_OFFLINE, "The next job cannot be read yet; retry");

  private final DataSessions sessions;
  private final DataPlane data;
  private final Session session;
  private final ShareSession share;
  private final String group;
  private final String topic;
  private final Function<RawRecord, H> describe;
  private final UUID token;
  private final long deadlineNanos;
  private final Consumer<Reply<Optional<Job<H>>>> done;

  /** The partitions that later fetches of this request leave out. */
  private final Map<PartitionId, Refusal> failed = new LinkedHashMap<>();

  private @Nullable ShareFetch fetch;
  private boolean finished;

  // Written by the thread that reads the record, before the fetch responds.
  private @Nullable H head;
  private int valueAt;
  private int valueBytes;

  JobFetch(
      DataSessions sessions,
      DataSession session,
      JobRequest<H> request,
      UUID token,
      Consumer<Reply<Optional<Job<H>>>> done) {
    this.sessions = sessions;
    this.data = sessions.data();
    this.session = session;
    this.group = request.group();
    this.topic = request.topic();
    this.describe = request.describe();
    String member = "http:" + session.caller().principal() + ":" + topic;
    this.share = session.shares().open(group, Worker.withToken(member, token));
    this.token = token;
    this.deadlineNanos = data.timers().nanoTime() + MILLISECONDS.toNanos(request.waitMs());
    this.done = done;
  }

  void start() {
    switch (admit()) {
      case Result.Refused<Topic>(Refusal why) -> finish(Reply.failure(why));
      case Result.Done<Topic>(Topic found) -> fetchFrom(found);
    }
  }

  void abandon() {
    finish(new Reply.Abandoned<>());
  }

  /** Runs before each fetch, because the ACLs and the topic can change during a wait. */
  private Result<Topic> admit() {
    Optional<Refusal> denied =
        session
            .access()
            .check(READ, GROUP, group)
            .or(() -> session.access().check(READ, TOPIC, topic));
    if (denied.isPresent()) {
      return Result.refused(denied.get());
    }
    if (sessions.isStopping()) {
      return Result.refused(BrokerError.SHUTTING_DOWN, "The broker is shutting down");
    }
    if (session.fetchDelayMs() > MAX_QUOTA_DELAY_MS) {
      return Result.refused(BrokerError.THROTTLED, "The user's fetch quota is used up; retry");
    }
    return data.topics()
        .topic(topic)
        .filter(found -> !found.isInternal())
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
    if (partitions.isEmpty()) {
      finishWithoutJob();
      return;
    }
    fetch =
        ShareFetch.ofOneRecord(
            share, found, partitions, waitLeftMs(), this::onRecord, this::onReply);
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

  private void onRecord(RecordView record) {
    head = describe.apply(RawRecord.of(record));
    valueBytes = record.value().map(Bytes::length).orElse(0);
    valueAt = record.at() + record.bytes() - valueBytes;
  }

  private void onReply(Reply<ShareFetch.Response> reply) {
    if (!(reply instanceof Reply.Answer<ShareFetch.Response>(var response))) {
      finish(reply.map(_ -> Optional.empty()));
    } else if (!response.deliveries().isEmpty()) {
      deliver(Objects.requireNonNull(fetch), response);
    } else if (!finished) {
      fetchAgain(Objects.requireNonNull(fetch), response.fetchErrors());
    }
  }

  private void deliver(ShareFetch source, ShareFetch.Response response) {
    var delivery = response.deliveries().entrySet().iterator().next();
    DeliveredRange range = delivery.getValue().acquired().getFirst();
    var job =
        new Job<>(
            new Receipt(group, delivery.getKey(), range.first(), token),
            range.count(),
            response.lockMs(),
            Objects.requireNonNull(head),
            new JobValue(delivery.getValue().records(), valueAt, valueBytes),
            source::giveBack);
    finish(Reply.answer(Optional.of(job)));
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
      finishWithoutJob();
    }
  }

  /** Adds what a Kafka client learns from the other fields of its response. */
  private Refusal inPartition(PartitionId id, Refusal why) {
    return Refusal.of(
        why.error(), "%s-%d: %s (%s)".formatted(topic, id.partition(), why.message(), why.error()));
  }

  private void finishWithoutJob() {
    finish(
        failed.isEmpty()
            ? Reply.answer(Optional.empty())
            : Reply.failure(failed.values().iterator().next()));
  }

  private void finish(Reply<Optional<Job<H>>> reply) {
    if (finished) {
      return;
    }
    finished = true;
    if (!(reply instanceof Reply.Abandoned<?>)) {
      // Closing the session would otherwise release the job's lock.
      share.remove();
    }
    session.close();
    done.accept(reply);
  }
}
