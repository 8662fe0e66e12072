package io.minikafka.broker.deadletter;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.jobs.Job;
import io.minikafka.broker.jobs.JobRequest;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.broker.jobs.Settlement;
import io.minikafka.broker.jobs.Work;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.partition.Partition;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Drives the queues of the topic "t" without a worker's sessions and waits. One thread. */
final class QueueRig implements AutoCloseable {
  static final String TOPIC = "t";

  final EmbeddedBroker broker;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final ExecutorService passes = Executors.newSingleThreadExecutor();

  QueueRig(EmbeddedBroker broker) {
    this.broker = broker;
  }

  Topic topic() {
    return broker.data().topics().topic(TOPIC).orElseThrow();
  }

  Partition partition(int number) {
    return topic().partitions().get(number);
  }

  long start(int partition) {
    return partition(partition).snapshot().start();
  }

  Coordinator coordinator() {
    return broker.data().coordinator();
  }

  /** Two or three jobs fill a segment of 1 KiB. */
  static ProducerRecord<byte[], byte[]> job(int partition) {
    return new ProducerRecord<>(TOPIC, partition, null, new byte[300]);
  }

  void send(int jobs) throws Exception {
    try (var producer = broker.producer("linger.ms", "0")) {
      for (int i = 0; i < jobs; i++) {
        producer.send(job(0)).get();
      }
    }
  }

  void configure(String group, Map<String, String> configs) throws Exception {
    var groups = broker.controls().groups().configs();
    value(groups.update(Access.UNRESTRICTED, Caller.BROKER, group, configs, List.of(), false));
  }

  void declare(String group, Map<String, String> configs) throws Exception {
    if (!configs.isEmpty()) {
      configure(group, configs);
    }
    Optional<OffsetReset> earliest = Optional.of(new OffsetReset.Earliest());
    value(broker.controls().resets().startQueue(Caller.BROKER, group, TOPIC, earliest, false));
  }

  /** Takes the jobs that are due, and settles each. A renewed job keeps running. */
  int work(String group, Function<Job<?>, Action> handler) throws Exception {
    List<Settlement> settlements = new ArrayList<>();
    for (Job<?> job : request(group, List.of(), 100)) {
      Action action = handler.apply(job);
      long delayMs = action == Action.RETURN ? 3_600_000 : 0;
      settlements.add(new Settlement(job.receipt(), action, "", delayMs));
    }
    if (!settlements.isEmpty()) {
      request(group, settlements, 0);
    }
    return settlements.size();
  }

  private List<Job<String>> request(String group, List<Settlement> settlements, int maxJobs)
      throws Exception {
    var request = new JobRequest<>(group, TOPIC, settlements, maxJobs, 0, _ -> "");
    var reply = new CompletableFuture<Reply<Jobs<String>>>();
    thread.execute(() ->
        new Work<>(
                broker.sessions(),
                Caller.BROKER,
                request,
                UUID.randomUUID(),
                thread,
                reply::complete)
            .start());
    if (!(reply.get(30, SECONDS) instanceof Reply.Answer<Jobs<String>>(var jobs))) {
      throw new AssertionError(reply.get());
    }
    jobs.release();
    return jobs.taken();
  }

  /** Returns false if the reset is refused or would change nothing. */
  boolean reset(String group, PartitionId id, long offset) throws Exception {
    Coordinator coordinator = coordinator();
    var now =
        coordinator.query(groups -> groups.positions(group).map(at -> at.commits().get(id))).get();
    var change = new AdminEvent.OffsetChange(id, now, offset, 0, "");
    return now.filter(at -> at.offset() == offset && at.deliveries().isEmpty()).isEmpty()
        && coordinator
                .ask(ticket ->
                    new AdminEvent.SetOffsets(
                        ticket,
                        group,
                        List.of(change),
                        true,
                        false,
                        OptionalLong.empty(),
                        coordinator.logStarts(),
                        coordinator.logEnds()))
                .get()
            instanceof Result.Done<?>;
  }

  CompletableFuture<?> pass(UnaryOperator<List<Need>> rules) {
    return new FinishedJobRetention(queues(), broker.data().topics(), coordinator(), passes, rules)
        .pass();
  }

  /** Also waits for the broker's own pass, if one is running. */
  void pass() throws Exception {
    pass(UnaryOperator.identity()).get(30, SECONDS);
  }

  DeadLetterQueues queues() {
    return broker.controls().deadLetters();
  }

  static <T> T value(CompletableFuture<? extends Result<? extends T>> result) throws Exception {
    if (result.get(30, SECONDS) instanceof Result.Done<? extends T> done) {
      return done.value();
    }
    throw new AssertionError(result.get());
  }

  @Override
  public void close() {
    broker.close();
    thread.shutdownNow();
    passes.shutdownNow();
  }
}
