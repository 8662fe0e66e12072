package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
import static io.minikafka.broker.deadletter.QueueRig.TOPIC;
import static io.minikafka.broker.deadletter.QueueRig.value;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.deadletter.ProtectedJobs.Position;
import io.minikafka.broker.jobs.Job;
import io.minikafka.caller.Caller;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.partition.Partition;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Random steps on a whole engine, each beside a pass of the clean-up. The seed decides the steps,
 * but not how their threads interleave with the pass.
 */
final class FinishedJobSimulation implements AutoCloseable {
  enum Step {
    SEND,
    TRANSACTION,
    FINISH,
    RETRY_OR_SNOOZE,
    FAIL,
    REDRIVE,
    DISMISS,
    RESET,
    UNDO,
    NEW_QUEUE,
    NEW_QUEUE_WITHOUT_COPIES,
    NEW_GROUP_BY_RESET,
    FIRST_WORKER,
    DELETE_QUEUE,
    READ,
    ADD_PARTITION,
    WAIT,
    CRASH
  }

  static final class LostJob extends AssertionError {
    private static final long serialVersionUID = 1;

    LostJob(String message) {
      super(message);
    }
  }

  private static final String AWAITED = "awaited";
  private static final String WITH_LETTERS = "letters";

  private final RandomGenerator random;
  private final UnaryOperator<List<Need>> rules;
  private final QueueRig rig;
  private final Consumer<Duration> skip;
  private final ProtectedJobs model = new ProtectedJobs();
  private final List<Step> history = new ArrayList<>();
  private int groups;

  FinishedJobSimulation(Path directory, RandomGenerator random, UnaryOperator<List<Need>> rules)
      throws Exception {
    this.random = random;
    this.rules = rules;
    rig = new QueueRig(EmbeddedBroker.start(directory, "group.dead-letter-auto-create", "true"));
    skip = rig.broker.restartWithSkippingTime();
    String limit = ProtectedJobs.FINISHED_DAYS + "d";
    rig.broker.createTopic(TOPIC, 1, "retention.finished.ms", limit, "segment.bytes", "1024");
    declare("first", Map.of());
  }

  void run(List<Step> choices, int steps) throws Exception {
    for (int i = 0; i < steps; i++) {
      run(choices.get(random.nextInt(choices.size())));
    }
  }

  /** The pass beside a step may see the state before it or the one after it. */
  void run(Step step) throws Exception {
    history.add(step);
    Set<Position> before = present(model.now());
    CompletableFuture<?> pass =
        step == Step.CRASH ? CompletableFuture.completedFuture(null) : rig.pass(rules);
    take(step);
    pass.get(30, SECONDS);
    value(rig.queues().betweenRedrives(() -> CompletableFuture.completedFuture(Result.done(true))));
    before.retainAll(model.now());
    requirePresent(before);
    Set<Position> after = present(model.now());
    rig.pass(rules).get(30, SECONDS);
    requirePresent(after);
  }

  private Set<Position> present(Set<Position> jobs) {
    jobs.removeIf(job -> job.offset() < rig.start(job.partition()));
    return jobs;
  }

  private void requirePresent(Set<Position> jobs) {
    for (Position job : jobs) {
      if (job.offset() < rig.start(job.partition())) {
        throw new LostJob(job + " was deleted after " + history);
      }
    }
  }

  private void take(Step step) throws Exception {
    List<String> names = model.queues.keySet().stream().sorted().toList();
    int partitions = rig.topic().partitions().size();
    switch (step) {
      case SEND -> send(random.nextInt(partitions), 1 + random.nextInt(6));
      case TRANSACTION -> transact(random.nextInt(partitions), random.nextBoolean());
      case NEW_QUEUE -> declare("queue-" + ++groups, Map.of());
      case NEW_QUEUE_WITHOUT_COPIES ->
          declare(
              WITH_LETTERS + ++groups,
              Map.of(
                  "errors.deadletterqueue.topic.name", "dlq.t",
                  "errors.deadletterqueue.copy.record.enable", "false"));
      case NEW_GROUP_BY_RESET -> makeGroupByReset();
      case FIRST_WORKER -> startFirstWorker();
      case READ -> read();
      case ADD_PARTITION ->
          value(
              rig.broker
                  .controls()
                  .topics()
                  .addPartitions(Caller.BROKER, TOPIC, Math.min(4, partitions + 1), false));
      case WAIT -> waitDays(List.of(11, 4, 1, 2, 2).get(random.nextInt(5)));
      case CRASH -> crash();
      default -> {
        if (!names.isEmpty()) {
          take(step, names.get(random.nextInt(names.size())), random.nextInt(partitions));
        }
      }
    }
  }

  private void take(Step step, String group, int partition) throws Exception {
    ProtectedJobs.Queue queue = model.queues.get(group);
    switch (step) {
      case FINISH -> work(group, List.of(Action.FINISH));
      case FAIL -> work(group, List.of(Action.FINISH, Action.FINISH, Action.REJECT));
      case RETRY_OR_SNOOZE ->
          work(group, List.of(Action.FINISH, Action.RELEASE, Action.RETURN, Action.RENEW));
      case REDRIVE -> {
        // A letter is written in the background, so the model cannot know what returns.
        if (!group.startsWith(WITH_LETTERS)) {
          var all = new DeadLetterQueues.RedriveRequest(group, List.of(), false, false);
          value(rig.queues().redrive(Caller.BROKER, all));
          List<Position> back =
              queue.failedOnDay.keySet().stream()
                  .filter(job -> !queue.unfinished.contains(job))
                  .toList();
          queue.unfinished.addAll(back);
          back.forEach(queue.failedOnDay::remove);
        }
      }
      case DISMISS -> {
        value(rig.queues().dismiss(Access.UNRESTRICTED, group, Optional.empty(), false));
        queue.failedOnDay.clear();
      }
      case RESET -> {
        Partition log = rig.partition(partition);
        long offset = random.nextBoolean() ? rig.start(partition) : log.highWatermark();
        if (rig.reset(group, log.id(), offset)) {
          model.reset(queue, new Position(partition, offset));
        }
      }
      case UNDO -> {
        // An undo of the reset that has made a group would take all its offsets.
        var resets = rig.broker.controls().resets();
        if (!group.equals(AWAITED)
            && resets.undo(Caller.BROKER, group, true, false).get() instanceof Result.Done<?>) {
          model.undone(queue);
        }
      }
      case DELETE_QUEUE -> {
        var deletion = rig.broker.controls().deletions().group(Caller.BROKER, group, "", false);
        if (deletion.get() instanceof Result.Done<?>) {
          model.queues.remove(group);
        }
      }
      default -> throw new AssertionError(step);
    }
  }

  private void send(int partition, int jobs) throws Exception {
    try (var producer = rig.broker.producer("linger.ms", "0", "enable.idempotence", "false")) {
      for (int i = 0; i < jobs; i++) {
        model.sent(new Position(partition, producer.send(QueueRig.job(partition)).get().offset()));
      }
    }
  }

  private void transact(int partition, boolean commits) throws Exception {
    try (var producer = rig.broker.producer("transactional.id", "sender", "linger.ms", "0")) {
      producer.initTransactions();
      producer.beginTransaction();
      var job = new Position(partition, producer.send(QueueRig.job(partition)).get().offset());
      send(partition, 3);
      rig.pass(rules).get(30, SECONDS);
      if (commits) {
        producer.commitTransaction();
        model.sent(job);
      } else {
        producer.abortTransaction();
      }
    }
    await(() -> rig.partition(partition).transactions().open().isEmpty());
  }

  private void declare(String group, Map<String, String> configs) throws Exception {
    if (model.queues.size() < 2) {
      rig.declare(group, configs);
      model.declared(group, model.sentOnDay.keySet());
    }
  }

  private void makeGroupByReset() throws Exception {
    if (!model.isWorkerAwaited && rig.coordinator().describe(AWAITED).get().isEmpty()) {
      model.isWorkerAwaited = rig.reset(AWAITED, rig.partition(0).id(), rig.start(0));
      // Its first worker chooses the start in the other partitions.
      model.awaitingWorker.removeIf(job -> job.partition() > 0);
    }
  }

  private void startFirstWorker() throws Exception {
    if (model.isWorkerAwaited) {
      model.isWorkerAwaited = false;
      model.declared(
          AWAITED, model.awaitingWorker.stream().filter(job -> job.partition() == 0).toList());
      work(AWAITED, List.of(Action.FINISH, Action.RELEASE));
    }
  }

  private void work(String group, List<Action> actions) throws Exception {
    ProtectedJobs.Queue queue = model.queues.get(group);
    rig.work(
        group,
        job -> {
          // The delivery limit must not fail a job behind the model's back.
          Action action =
              job.attempt() > 2 ? Action.FINISH : actions.get(random.nextInt(actions.size()));
          queue.failedOnDay.remove(position(job));
          if (action == Action.FINISH || action == Action.REJECT) {
            queue.unfinished.remove(position(job));
          }
          if (action == Action.REJECT) {
            queue.failedOnDay.put(position(job), model.day);
          }
          return action;
        });
  }

  private static Position position(Job<?> job) {
    return new Position(job.receipt().partition().partition(), job.receipt().offset());
  }

  private void read() throws Exception {
    Map<TopicPartition, OffsetAndMetadata> ends = new HashMap<>();
    for (Partition log : rig.topic().partitions()) {
      ends.put(
          new TopicPartition(TOPIC, log.id().partition()),
          new OffsetAndMetadata(log.highWatermark()));
    }
    try (var admin = rig.broker.admin()) {
      admin.alterConsumerGroupOffsets("reader", ends).all().get();
    }
    model.readAll();
  }

  private void waitDays(int days) {
    skip.accept(Duration.ofDays(days));
    model.day += days;
  }

  /** Time passes first, so that the pass has something to delete when the writes stop. */
  private void crash() {
    rig.broker.crashAfterWrites(
        random.nextInt(4),
        () -> {
          waitDays(2);
          rig.pass(rules).handle((_, _) -> null).orTimeout(30, SECONDS).join();
        });
  }

  /** Finishes every job and lets every protection end, after which the topic must be empty. */
  void requireEmptyInTheEnd() throws Exception {
    startFirstWorker();
    for (String group : List.copyOf(model.queues.keySet())) {
      if (group.startsWith(WITH_LETTERS)) {
        waitDays(1);
        await(() -> {
          take(Step.DELETE_QUEUE, group, 0);
          return !model.queues.containsKey(group);
        });
      }
    }
    declare("last", Map.of());
    for (Partition log : rig.topic().partitions()) {
      send(log.id().partition(), 1);
    }
    await(() -> {
      waitDays(8);
      for (String group : model.queues.keySet()) {
        work(group, List.of(Action.FINISH));
      }
      rig.pass();
      return rig.topic().partitions().stream()
          .allMatch(log -> log.snapshot().start() == log.highWatermark());
    });
  }

  @Override
  public void close() {
    rig.close();
  }
}
