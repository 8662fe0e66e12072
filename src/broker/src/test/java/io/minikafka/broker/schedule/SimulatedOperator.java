package io.minikafka.broker.schedule;

import static io.minikafka.topic.Fixtures.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.broker.api.Feed;
import io.minikafka.broker.match.FieldPattern;
import io.minikafka.broker.records.scan.Visibility;
import io.minikafka.broker.records.search.Display;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.schedule.JobTable.Row;
import io.minikafka.broker.schedule.admin.ScheduledJobPage;
import io.minikafka.broker.schedule.admin.ScheduledJobQuery;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import io.minikafka.topic.TopicPrecondition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Lists, cancels and runs the jobs of the schedule "later", and pauses it. Its calls race with the
 * producers and the delivery, and it acts on lists that can be old.
 */
final class SimulatedOperator {
  private static final String SCHEDULE = "later";

  /** A negative control sets it. */
  boolean skipsNewerRecords;

  private final Random random;
  private final JobTable table;
  private final BooleanSupplier observe;
  private SimulatedBroker broker;
  private List<Listed> seen = List.of();
  private boolean isPausing;

  /**
   * @param checkedTo as the command line passes it
   */
  private record Listed(Row row, Position position, long checkedTo) {}

  /**
   * @param observe tells the table about all copies; false if the broker has crashed
   */
  SimulatedOperator(Random random, JobTable table, BooleanSupplier observe) {
    this.random = random;
    this.table = table;
    this.observe = observe;
  }

  void connect(SimulatedBroker started) {
    broker = started;
    isPausing = false;
  }

  void look() {
    var _ = list("", 1 + random.nextInt(12)).thenAccept(jobs -> jobs.ifPresent(it -> seen = it));
  }

  void cancelOrRun() {
    List<Listed> jobs = seen.stream().filter(_ -> random.nextInt(3) == 0).toList();
    if (jobs.isEmpty()) {
      return;
    }
    long checkedTo =
        skipsNewerRecords
            ? Long.MAX_VALUE
            : jobs.stream().mapToLong(Listed::checkedTo).min().orElseThrow();
    var selection =
        new JobSelection.Versions(jobs.stream().map(Listed::position).toList(), checkedTo);
    boolean cancels = random.nextBoolean();
    jobs.forEach(job -> table.onRequested(job.row, cancels));
    var call =
        cancels
            ? broker.admin.cancelJobs(
                Caller.BROKER, SCHEDULE, TopicPrecondition.NONE, selection, false)
            : broker.admin.runJobs(
                Caller.BROKER, SCHEDULE, TopicPrecondition.NONE, selection, false);
    broker.whenDone(call, result -> onChanged(jobs, cancels, result));
  }

  /** After another refusal than that of the memory limit, the outcome is unknown. */
  private void onChanged(
      List<Listed> jobs, boolean cancels, Result<List<ScheduledJobStatus>> result) {
    if (result instanceof Result.Refused<?>(var why) && why.error() == BrokerError.LIMIT_REACHED) {
      jobs.forEach(job -> table.onChanged(job.row, cancels, false));
    } else if (result instanceof Result.Done<List<ScheduledJobStatus>>(var before)
        && observe.getAsBoolean()) {
      for (int i = 0; i < jobs.size(); i++) {
        table.onChanged(
            jobs.get(i).row, cancels, before.get(i).state() == ScheduledJobStatus.State.WAITING);
      }
    }
  }

  boolean isPaused() {
    return broker.topics.topic(SCHEDULE).orElseThrow().entry().own().isPaused();
  }

  void setPaused(boolean pause) {
    if (isPausing) {
      return;
    }
    isPausing = true;
    table.isPaused &= pause;
    broker.whenDone(
        broker.admin.setPaused(Caller.BROKER, SCHEDULE, TopicPrecondition.NONE, pause, false),
        result -> {
          isPausing = false;
          if (result instanceof Result.Done<?> && observe.getAsBoolean()) {
            table.isPaused = pause;
          }
        });
  }

  /** Compares the waiting jobs with the table. Call it while the broker is idle. */
  void checkJobs() {
    List<Listed> all = broker.await(list("", Long.MAX_VALUE)).orElseThrow();
    table.checkWaiting(all.stream().map(Listed::row).toList());
    List<Position> order = all.stream().map(Listed::position).toList();
    assertEquals(order.stream().distinct().sorted(Comparator.naturalOrder()).toList(), order);

    String digit = Integer.toString(random.nextInt(6));
    int limit = 1 + random.nextInt(10);
    assertEquals(
        all.stream().map(Listed::row).filter(row -> row.key.contains(digit)).limit(limit).toList(),
        broker.await(list(digit, limit)).orElseThrow().stream().map(Listed::row).toList());

    for (int i = 0; i < 6; i++) {
      String key = "k" + i;
      var selection = new JobSelection.Keys(List.of(UTF_8.encode(key)));
      ScheduledJobStatus status =
          done(broker.await(broker.admin.describeJobs(Caller.BROKER, SCHEDULE, selection)))
              .getFirst();
      assertEquals(
          all.stream().filter(job -> job.row.key.equals(key)).map(Listed::position).findAny(),
          status.job().filter(_ -> status.state() == ScheduledJobStatus.State.WAITING));
      if (status.state() == ScheduledJobStatus.State.DELIVERED) {
        table.checkHasDelivery(key);
      }
    }
    seen = all;
  }

  /** Empty if the call is refused. */
  private CompletableFuture<Optional<List<Listed>>> list(String inKey, long limit) {
    var conditions =
        new Search.Conditions(
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.of(inKey)
                .filter(text -> !text.isEmpty())
                .map(text -> new FieldPattern.Text(text, false, false)),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    var search =
        new Search(
            SCHEDULE,
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            conditions,
            Search.Order.ANY,
            false,
            new Visibility(false, false),
            new Search.Limits(limit, Long.MAX_VALUE, Long.MAX_VALUE, 100),
            new Display(DisplayFormat.AUTO, DisplayFormat.AUTO, false),
            List.of());
    var query = new ScheduledJobQuery(search, Optional.empty(), Long.MAX_VALUE);
    return broker.admin.listJobs(Caller.BROKER, query, TopicPrecondition.NONE)
            instanceof Result.Done<Feed<ScheduledJobPage>>(var feed)
        ? read(feed, new ArrayList<>()).whenComplete((_, _) -> feed.close())
        : completedFuture(Optional.empty());
  }

  private CompletableFuture<Optional<List<Listed>>> read(
      Feed<ScheduledJobPage> feed, List<Listed> jobs) {
    return feed.next()
        .thenCompose(result -> {
          if (!(result instanceof Result.Done<Optional<ScheduledJobPage>>(var page))) {
            return completedFuture(Optional.empty());
          }
          page.ifPresent(it -> it.jobs().forEach(job -> jobs.add(listed(job, it))));
          return page.isPresent() ? read(feed, jobs) : completedFuture(Optional.of(jobs));
        });
  }

  private Listed listed(RecordPreview job, ScheduledJobPage page) {
    String id = new String(job.value().orElseThrow().stored().bytes().toArray(), UTF_8);
    return new Listed(
        table.row(Integer.parseInt(id)),
        new Position(job.timestamp(), job.offset()),
        page.transactionOpen() ? 0 : page.endOffset());
  }
}
