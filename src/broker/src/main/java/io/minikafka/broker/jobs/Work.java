package io.minikafka.broker.jobs;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Requester;
import io.minikafka.broker.fetch.Fetches;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.share.NativeRecords;
import io.minikafka.broker.share.ShareTake;
import io.minikafka.broker.share.ShareWorker;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareRequest.JoinAndFetch;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.partition.Partition;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One {@link JobRequest}, which settles receipts and takes a group's next jobs. Every HTTP route
 * for workers is this operation. It runs on the request's thread, in four steps:
 *
 * <ol>
 *   <li>{@link #authorize}: a refusal in the first round leaves every receipt as it was.
 *   <li>{@link #settleAndTake}: one event of the coordinator applies the receipts and locks jobs,
 *       with one fsync. Only a request without receipts waits for a job.
 *   <li>{@link #read}: {@link ShareTake} reads the locked records.
 *   <li>{@link #respond}: if the take has found no job, the steps may repeat without the receipts.
 * </ol>
 *
 * <p><b>If the take fails,</b> the receipts stay applied, and the request succeeds without jobs.
 * After an error, the worker would send its receipts again, and find them all gone. Only a request
 * without receipts gets the take's error. A user who loses a right meanwhile is still refused, and
 * the receipts stay applied then too.
 *
 * <p><b>If settling fails,</b> the request fails and gets no job. Either the group has refused a
 * receipt and applied the others, or the coordinator has failed and may have applied them.
 *
 * <p><b>If the worker disconnects,</b> its receipts are still applied, and their error texts are
 * kept. The jobs that the request has locked are released, and use no attempt. That holds until the
 * response begins; see {@link Jobs#giveBack}. From then on the worker may have the jobs, so they
 * use an attempt, and stay locked until they are settled or their locks expire.
 */
public final class Work<H> {
  /** The fetcher delays a read this long for a quota. A longer delay is left to the client. */
  private static final int MAX_QUOTA_DELAY_MS = 500;

  private static final Refusal POSTPONED =
      Refusal.of(BrokerError.PARTITION_OFFLINE, "The next job cannot be read yet; retry");

  private enum State {
    /** The next event carries the receipts, or is in flight with them. */
    SETTLING,
    /** The receipts are applied, or there are none. */
    TAKING,
    /** The worker has disconnected. {@link ShareTake} then reads nothing, and no step repeats. */
    ABANDONED,
    FINISHED
  }

  private record Client(DataPlane data, Caller caller, Executor peer) implements Requester {}

  private record Found<H>(long offset, H head, int valueAt, int valueBytes) {}

  private final DataSessions broker;
  private final Client client;
  private final JobRequest<H> request;
  private final UUID token;
  private final Worker holder;
  private final Fetches fetches;
  private final ShareWorker worker;
  private final long deadlineNanos;
  private final Consumer<Reply<Jobs<H>>> done;

  /** The receipts whose attempts were already over. */
  private final List<Receipt> gone = new ArrayList<>();

  /** The partitions that later takes of this request leave out. */
  private final Map<PartitionId, Refusal> failed = new LinkedHashMap<>();

  /** Written by the thread that reads the records, before the take ends. */
  private final Map<PartitionId, List<Found<H>>> records = new HashMap<>();

  private State state;
  private int lockMs;

  /**
   * @param token becomes part of the new receipts, so it must be unguessable
   * @param thread the thread of all methods, and of {@code done}
   * @param done is called once, also after {@link #abandon}, and never before the receipts' fsync
   */
  public Work(
      DataSessions broker,
      Caller caller,
      JobRequest<H> request,
      UUID token,
      Executor thread,
      Consumer<Reply<Jobs<H>>> done) {
    this.broker = broker;
    this.client = new Client(broker.data(), caller, thread);
    this.request = request;
    this.token = token;
    this.holder = Worker.withToken("http:" + caller.principal() + ":" + request.topic(), token);
    this.fetches = new Fetches(client, broker.parkedFetches(), broker.replays(), false);
    this.worker = new ShareWorker(client, fetches, broker.shareFetches(), request.group(), holder);
    this.deadlineNanos = nanoTime() + MILLISECONDS.toNanos(hasReceipts() ? 0 : request.waitMs());
    this.done = done;
    // A request for no jobs settles even without receipts, to learn the lock duration.
    this.state = hasReceipts() || request.maxJobs() == 0 ? State.SETTLING : State.TAKING;
  }

  public void start() {
    broker.shareFetches().add(this, worker);
    authorize();
  }

  /** Reports that the worker has disconnected. */
  public void abandon() {
    if (state != State.FINISHED) {
      state = State.ABANDONED;
      fetches.close();
      worker.abandon();
    }
  }

  /** Step 1. It precedes each take, because the ACLs can change during a wait. */
  private void authorize() {
    Access access = client.access();
    access
        .check(READ, GROUP, request.group())
        .or(() -> access.check(READ, TOPIC, request.topic()))
        .or(this::checkReceipts)
        .ifPresentOrElse(why -> finish(Reply.failure(why)), this::settleAndTake);
  }

  /** The rights to this group and topic must not reach others. A deleted topic has no locks. */
  private Optional<Refusal> checkReceipts() {
    for (Settlement settlement : request.settlements()) {
      Receipt receipt = settlement.receipt();
      String topic =
          broker.data().topics().nameOf(receipt.partition().topicId()).orElse(request.topic());
      if (!receipt.group().equals(request.group()) || !topic.equals(request.topic())) {
        return Optional.of(
            Refusal.of(
                BrokerError.INVALID_REQUEST,
                "The receipt '%s' belongs to another group or topic"
                    .formatted(Echo.of(receipt.text()))));
      }
    }
    return Optional.empty();
  }

  /** Step 2. Whatever prevents the take does not prevent the settling. */
  private void settleAndTake() {
    switch (findTopic()) {
      case Result.Done<Topic>(Topic topic) when request.maxJobs() > 0 -> take(topic);
      case Result.Refused<Topic>(Refusal why) when state == State.TAKING || !hasReceipts() ->
          finishWithoutJobs(Optional.of(why));
      default -> worker.ask(settleEvent(Optional.empty()), this::finishSettling);
    }
  }

  private Result<Topic> findTopic() {
    if (broker.shareFetches().isDraining()) {
      return Result.refused(BrokerError.SHUTTING_DOWN, "The broker is shutting down");
    }
    // A quota must not delay the response to a worker's receipts.
    if (client.fetchDelayMs() > (hasReceipts() ? 0 : MAX_QUOTA_DELAY_MS)) {
      return Result.refused(BrokerError.THROTTLED, "The user's fetch quota is used up; retry");
    }
    Topic topic = broker.data().topics().topic(request.topic()).orElse(null);
    if (topic == null || topic.isInternal()) {
      return Result.refused(Refusal.unknownTopic(request.topic()));
    }
    // A schedule's own records include the jobs that are cancelled or not due yet.
    Optional<String> target = topic.entry().own().scheduleTarget();
    return target.isEmpty()
        ? Result.done(topic)
        : Result.refused(
            BrokerError.INVALID_REQUEST,
            "Topic '%s' is a schedule; take its due jobs from its target '%s'"
                .formatted(topic.name(), target.get()));
  }

  private void take(Topic topic) {
    // The token is random, so a backlog in one partition cannot starve the others.
    List<PartitionId> partitions = rotated(topic.partitions(), token.hashCode());
    failed.keySet().removeIf(id -> !id.topicId().equals(topic.id()));
    if (!failed.isEmpty()) {
      partitions = partitions.stream().filter(id -> !failed.containsKey(id)).toList();
    }
    if (partitions.isEmpty()) {
      finishWithoutJobs(failed.values().stream().findFirst());
      return;
    }
    worker.watch(Set.of(topic.id()));
    var format = new NativeRecords(broker.data(), topic.id(), request.maxJobs(), this::onRecords);
    var take = new ShareTake(worker, format, format.maxRecords, waitLeftMs());
    var fetch = new ShareRequest.Fetch(holder, Map.of(), take.demand(partitions), false);
    var join = new JoinAndFetch(topic.name(), fetch);
    if (state == State.TAKING) {
      worker.ask(join, reply -> read(take, reply));
      return;
    }
    worker.ask(
        settleEvent(Optional.of(join)),
        reply -> {
          if (reply instanceof Reply.Answer<GroupResult>(ShareResponse.Settled settled)
              && settled.taken().isPresent()) {
            onSettled(settled);
            read(take, Reply.answer(settled.taken().get()));
          } else {
            take.cancel();
            finishSettling(reply);
          }
        });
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

  private ShareRequest settleEvent(Optional<JoinAndFetch> take) {
    return new ShareRequest.Settle(
        request.settlements().stream().map(Settlement::toRequest).toList(), take);
  }

  /** Ends a request whose event has only settled, or has failed. */
  private void finishSettling(Reply<GroupResult> reply) {
    if (reply instanceof Reply.Answer<GroupResult>(ShareResponse.Settled settled)) {
      onSettled(settled);
      settled
          .refusal()
          .ifPresentOrElse(
              why -> finish(Reply.failure(why.error(), why.message())),
              () -> finish(Reply.answer(noJobs())));
    } else {
      finish(reply.map(_ -> noJobs()));
    }
  }

  private void onSettled(ShareResponse.Settled settled) {
    state = state == State.SETTLING ? State.TAKING : state;
    lockMs = settled.lockMs();
    Iterator<Integer> attempts = settled.attempts().iterator();
    for (Settlement settlement : request.settlements()) {
      Receipt receipt = settlement.receipt();
      int attempt = attempts.next();
      if (attempt == 0) {
        gone.add(receipt);
      } else if (!settlement.error().isEmpty()) {
        broker
            .jobErrors()
            .record(
                receipt.group(),
                receipt.partition(),
                receipt.offset(),
                attempt,
                settlement.error());
      }
    }
  }

  /** Step 3. */
  private void read(ShareTake take, Reply<GroupResult> locked) {
    if (locked instanceof Reply.Answer<GroupResult>(ShareResponse.Fetched fetched)) {
      lockMs = fetched.config().shareLockMs();
    }
    take.read(locked, taken -> respond(take, taken));
  }

  private void onRecords(PartitionId partition, List<RecordView> views) {
    records.put(partition, views.stream().map(this::describe).toList());
  }

  private Found<H> describe(RecordView record) {
    int valueBytes = record.value().map(Bytes::length).orElse(0);
    int valueAt = record.at() + record.bytes() - valueBytes;
    return new Found<>(record.offset(), request.describe().apply(record), valueAt, valueBytes);
  }

  /**
   * Step 4. A take can lock an offset that has no record, such as a transaction's marker, or one
   * that cannot be read. Another take then follows even after the wait, because an empty response
   * promises that no job was available. For the same reason, a partition that has failed is
   * reported if the others have no job.
   */
  private void respond(ShareTake take, Reply<ShareTake.Taken> reply) {
    if (!(reply instanceof Reply.Answer<ShareTake.Taken>(var taken))) {
      finish(new Reply.Abandoned<>());
      return;
    }
    if (!taken.deliveries().isEmpty()) {
      finish(Reply.answer(toJobs(take, taken.deliveries())));
      return;
    }
    failed.putAll(taken.errors());
    if (waitLeftMs() > 0) {
      authorize();
    } else if (take.hasAcquired()) {
      take.postponed().forEach(id -> failed.putIfAbsent(id, POSTPONED));
      authorize();
    } else {
      finishWithoutJobs(failed.values().stream().findFirst());
    }
  }

  private Jobs<H> toJobs(ShareTake take, Map<PartitionId, ShareTake.Delivery> deliveries) {
    List<Job<H>> jobs = new ArrayList<>();
    deliveries.forEach((id, delivery) -> {
      Iterator<Found<H>> found = Objects.requireNonNull(records.get(id)).iterator();
      for (DeliveredRange range : delivery.acquired()) {
        for (long i = 0; i < range.length(); i++) {
          Found<H> one = found.next();
          var value = new JobBytes(delivery.records(), one.valueAt, one.valueBytes);
          var receipt = new Receipt(request.group(), id, one.offset, token);
          jobs.add(new Job<>(receipt, range.count(), one.head, value));
        }
      }
    });
    Runnable giveBack =
        () -> {
          take.cancel();
          worker.abandon();
        };
    return new Jobs<>(jobs, lockMs, gone, giveBack);
  }

  private Jobs<H> noJobs() {
    return new Jobs<>(List.of(), lockMs, gone, () -> {});
  }

  private void finishWithoutJobs(Optional<Refusal> takeError) {
    boolean isReported = takeError.isPresent() && !hasReceipts();
    finish(isReported ? Reply.failure(takeError.get()) : Reply.answer(noJobs()));
  }

  private void finish(Reply<Jobs<H>> reply) {
    boolean isAbandoned = state == State.ABANDONED;
    state = State.FINISHED;
    worker.watch(Set.of());
    broker.shareFetches().remove(this);
    done.accept(isAbandoned ? new Reply.Abandoned<>() : reply);
  }

  private boolean hasReceipts() {
    return !request.settlements().isEmpty();
  }

  private int waitLeftMs() {
    return Math.clamp(NANOSECONDS.toMillis(deadlineNanos - nanoTime()), 0, Integer.MAX_VALUE);
  }

  private long nanoTime() {
    return broker.data().timers().nanoTime();
  }
}
