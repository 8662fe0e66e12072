package io.minikafka.bench;

import static io.minikafka.bench.CommandRound.expect;
import static io.minikafka.bench.CostTable.Figure.CPU;
import static io.minikafka.bench.CostTable.Figure.WALL;
import static java.util.concurrent.TimeUnit.DAYS;

import io.minikafka.bench.CostTable.Run;
import io.minikafka.bench.OrderEvents.Event;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;

/** Compares listing and changing all jobs of a schedule with a search that prints them. */
@NullMarked
final class ScheduleRows {
  private static final List<Integer> JOBS = List.of(10_000, 100_000);

  /** Selects every job, because they fall due within 30 days. */
  private static final String ALL = " --until +31d --yes --output json";

  private final CommandRound round;
  private final TrialBroker broker;
  private final Shell minikafka;

  ScheduleRows(CommandRound round) {
    this.round = round;
    this.broker = round.broker();
    this.minikafka = broker.minikafka();
  }

  void run() throws Exception {
    for (int size : JOBS) {
      int count = round.scaled(size);
      try (var target = TrialTopic.create(round, "due-" + size);
          var cancelled = schedule("cancelled-" + size, target, count);
          var triggered = schedule("triggered-" + size, target, count)) {
        var search = new Run("search", list("search " + cancelled, count));
        add("jobs", count, list("schedule jobs " + cancelled + " --max 0", count), search);
        add("cancel", count, change("cancel", cancelled, count, () -> {}), search);
        // The broker's CPU time includes the delivery.
        add(
            "run",
            count,
            change("run", triggered, count, () -> target.awaitRecords(count)),
            search);
      }
    }
  }

  private Cost list(String command, int count) throws Exception {
    Cost cost = Cost.of(broker, () -> minikafka.run(command + " --output json"));
    expect("lines of " + command, count, minikafka.lastOutput().lineCount());
    return cost;
  }

  private Cost change(String verb, TrialTopic schedule, int count, Cost.Step delivery)
      throws Exception {
    Cost cost =
        Cost.of(broker, () -> minikafka.run("schedule " + verb + " " + schedule + ALL), delivery);
    expect("jobs changed by " + verb, count, minikafka.lastOutput().number("changedCount"));
    return cost;
  }

  private void add(String verb, int count, Cost cost, Run search) {
    String title = String.format(Locale.ROOT, "schedule %s, %,d jobs", verb, count);
    round.table().add(new Run(title, cost), search, WALL, CPU);
  }

  /** The jobs fall due in another order than that of their offsets. */
  private TrialTopic schedule(String purpose, TrialTopic target, int count) throws Exception {
    var config = Map.of("schedule.target.topic", target.name());
    var schedule = TrialTopic.create(broker, round.resource(purpose), 1, config);
    OrderEvents events = round.events();
    var random = new Random(round.seed());
    long nowMs = System.currentTimeMillis();
    try (var producer =
        new KafkaProducer<>(
            broker.kafkaConfig(Map.of()), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        Event event = events.next();
        long dueMs = nowMs + random.nextLong(DAYS.toMillis(1), DAYS.toMillis(30));
        String key = "order-" + event.id();
        var _ = producer.send(new ProducerRecord<>(schedule.name(), 0, dueMs, key, event.value()));
      }
    }
    schedule.expectRecords(count);
    return schedule;
  }
}
