package io.minikafka.it.week;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Checks that every producer can write, and that every group receives every stored record. */
final class Progress {
  private final Deployment deployment;
  private final ClientHistory history;
  private final Jobs jobs;
  private final Report report;

  /** Already reported. Waiting for them again would cost a timeout in every step. */
  private final Set<Client> failed = EnumSet.noneOf(Client.class);

  Progress(Deployment deployment, ClientHistory history, Jobs jobs, Report report) {
    this.deployment = deployment;
    this.history = history;
    this.jobs = jobs;
    this.report = report;
  }

  void awaitAll() throws Exception {
    deployment.awaitHealthy();
    awaitProducers();
    awaitConsumers();
  }

  /** Waits until each has had all records of a new round acknowledged. */
  void awaitProducers() throws Exception {
    Map<Client, Integer> waiting = new EnumMap<>(Client.class);
    for (Client producer :
        Client.matching(client -> client.isProducer() && !failed.contains(client))) {
      waiting.put(producer, history.nextRound(producer));
    }
    await(
        waiting.keySet(), producer -> history.hasWholeRoundSince(producer, waiting.get(producer)));
    waiting
        .keySet()
        .forEach(
            producer -> report.violation(producer + " cannot write", history.lastError(producer)));
  }

  void awaitConsumers() throws Exception {
    List<RecordId> due = due();
    Map<Client, List<RecordId>> waiting = new EnumMap<>(Client.class);
    for (Client consumer :
        Client.matching(client -> !client.isProducer() && !failed.contains(client))) {
      waiting.put(consumer, history.unreceived(consumer, due));
    }
    await(
        waiting.keySet(),
        consumer -> history.unreceived(consumer, waiting.get(consumer)).isEmpty());
    waiting.forEach((consumer, records) ->
        report.expectNone(
            "group " + consumer.group() + " has skipped records or stalled",
            history.unreceived(consumer, records)));
  }

  /** The stored records, without the jobs that wait for a redrive. */
  List<RecordId> due() {
    return history.stored().stream().filter(id -> !jobs.fails(id)).toList();
  }

  /** Leaves the clients that time out in the set. */
  private void await(Set<Client> waiting, Predicate<Client> isDone) throws Exception {
    long start = System.nanoTime();
    deployment.eventually(() -> {
      List<Client> done = waiting.stream().filter(isDone).toList();
      long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
      if (!done.isEmpty() && seconds >= 10) {
        Report.log("  " + done + " took " + seconds + " s");
      }
      done.forEach(waiting::remove);
      return waiting.isEmpty();
    });
    failed.addAll(waiting);
  }
}
