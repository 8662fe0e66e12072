package io.minikafka.broker.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestDataPlane;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.fetch.FetchedRecords;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/** The queue of group "g" on topic "t", with a fake clock and on the test's thread. */
@NullMarked
final class JobsRig implements AutoCloseable {
  private static final EngineObserver UNOBSERVED = new EngineObserver() {};
  private static final Caller CALLER = new Caller(-1, "ann", "", "host");

  final HandTimers timers = new HandTimers();
  final HandPeer thread = new HandPeer();
  final HeapPool pool = new HeapPool();
  final TestDataPlane broker;
  DataPlane data;
  DataSessions sessions;
  Topic topic;
  private final Random tokens = new Random(1);

  /** A job whose memory has been released. */
  record Taken(Receipt receipt, int attempt, String value, Runnable giveBack) {}

  record Request(CompletableFuture<Reply<Optional<Taken>>> reply, Runnable abandon) {
    Optional<Taken> job() {
      if (reply.resultNow() instanceof Reply.Answer<Optional<Taken>>(var job)) {
        return job;
      }
      throw new AssertionError(reply.resultNow());
    }
  }

  JobsRig(Path directory, int partitions) throws Exception {
    var limits = new BrokerLimits(1 << 20, 100_000, 30_000, 10, 1_000);
    broker =
        new TestDataPlane(
            directory, FlushPolicy.NONE, limits, timers, Runnable::run, pool, UNOBSERVED);
    broker.stores.meta().raiseToLatestFormat();
    topic = broker.create("t", partitions);
    data = broker.data;
    restart();
    configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 0);
  }

  /** Replaces the coordinator with one that has only the offsets log. */
  void restart() throws Exception {
    data.coordinator().stop().get();
    Coordinator coordinator =
        TestCoordinators.create(
            () -> Instant.EPOCH.plusNanos(timers.nanoTime()),
            timers,
            Runnable::run,
            new GroupTopics(broker.topics, List.of()),
            UNOBSERVED);
    coordinator.start().get();
    data =
        new DataPlane(
            data.topics(),
            coordinator,
            data.producerIds(),
            data.limits(),
            timers,
            data.worker(),
            data.reader(),
            pool,
            data.clients(),
            data.security(),
            UNOBSERVED,
            data.leaderEpochs(),
            data.writes());
    sessions = broker.sessionsOf(data);
  }

  void recreateTopic() throws Exception {
    broker.delete("t");
    topic = broker.create("t", topic.partitions().size());
    onTopicsChanged();
  }

  void onTopicsChanged() {
    data.coordinator().topicsChanged();
    thread.run();
  }

  PartitionId partition(int number) {
    return new PartitionId(topic.id(), number);
  }

  void send(int partition, String... values) {
    Entries.append(topic.partitions().get(partition), Entries.batch(values));
  }

  /** Returns the action that abandons the request. */
  private Runnable start(JobRequest<Long> request, Consumer<Reply<Jobs<Long>>> done) {
    var token = new UUID(tokens.nextLong(), tokens.nextLong());
    var work = new Work<>(sessions, CALLER, request, token, thread, done);
    work.start();
    return work::abandon;
  }

  /** Starts a request, but runs none of its later steps. */
  Request begin(long waitMs, Settlement... settlements) {
    var reply = new CompletableFuture<Reply<Optional<Taken>>>();
    return new Request(
        reply,
        start(
            new JobRequest<>("g", "t", List.of(settlements), 1, waitMs, RecordView::timestamp),
            result -> reply.complete(result.map(jobs -> read(jobs).stream().findFirst()))));
  }

  /** The jobs that were taken, and the receipts that were gone. */
  record Worked(List<Taken> jobs, List<Receipt> gone) {
    /** VALUE#ATTEMPT of each job. */
    List<String> names() {
      return jobs.stream().map(job -> job.value + "#" + job.attempt).toList();
    }
  }

  /** Settles and takes, with a wait of a minute that only a request without settlements uses. */
  Reply<Worked> work(int max, Settlement... settlements) {
    var reply = new CompletableFuture<Reply<Worked>>();
    var _ =
        start(
            new JobRequest<>("g", "t", List.of(settlements), max, 60_000, RecordView::timestamp),
            result -> reply.complete(result.map(jobs -> new Worked(read(jobs), jobs.gone()))));
    advanceMs(0);
    return reply.resultNow();
  }

  Request next(long waitMs) {
    Request request = begin(waitMs);
    advanceMs(0);
    return request;
  }

  Optional<Taken> take() {
    return next(0).job();
  }

  private static List<Taken> read(Jobs<?> jobs) {
    List<Taken> taken =
        jobs.taken().stream()
            .map(job ->
                new Taken(
                    Receipt.parse(job.receipt().text()).orElseThrow(),
                    job.attempt(),
                    text(job.value()),
                    jobs.giveBack()))
            .toList();
    jobs.release();
    return taken;
  }

  private static String text(JobBytes value) {
    return UTF_8
        .decode(FetchedRecords.content(value.entries()).slice(value.at(), value.length()))
        .toString();
  }

  BrokerError settle(Receipt receipt, Action action) {
    Reply<Worked> reply = work(0, new Settlement(receipt, action, "", 0));
    return reply instanceof Reply.Answer<Worked>(Worked worked) && !worked.gone.isEmpty()
        ? BrokerError.NOT_OWNER
        : reply.error();
  }

  static BrokerError error(Result<?> result) {
    return result instanceof Result.Refused<?>(var why) ? why.error() : BrokerError.NONE;
  }

  /** Advances in steps, because the requests' thread must run between the timers. */
  void advanceMs(long ms) {
    for (long leftMs = ms; leftMs >= 0; leftMs -= 100) {
      thread.run();
      timers.advanceMs(Math.min(leftMs, 100));
      thread.run();
    }
  }

  Result<GroupResult> ask(LongFunction<GroupEvent> event) {
    return data.coordinator().ask(event).resultNow();
  }

  Result<GroupResult> askGroup(GroupRequest request) {
    return ask(ticket -> new GroupEvent.Request(ticket, "g", request));
  }

  void configure(GroupConfigKey key, Object value) {
    Map<GroupConfigKey, String> set = Map.of(key, value.toString());
    assertInstanceOf(
        Result.Done.class,
        ask(ticket -> new AdminEvent.AlterConfig(ticket, "g", set, Set.of(), false)));
  }

  Optional<GroupDescription> describe() {
    return data.coordinator().describe("g").resultNow();
  }

  @Override
  public void close() throws Exception {
    data.coordinator().stop().get();
    broker.close();
    assertEquals(0, pool.lent.get(), "buffers that were not released");
  }
}
