package io.minikafka.broker.schedule;

import static io.minikafka.broker.schedule.ScheduledJobStatus.State.CANCELLED;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.CANCELLED_OR_DELIVERED;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.DELIVERED;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.IN_TRANSACTION;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.NOT_FOUND;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.REPLACED;
import static io.minikafka.broker.schedule.ScheduledJobStatus.State.WAITING;
import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.suite.Poll.await;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.broker.schedule.admin.ScheduledJobPage;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.convert.ScheduleMessages;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.topic.TopicPrecondition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator lists and changes the jobs of the schedule "later", which delivers to "jobs". */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
class JobChangesTest {
  private final long nowMs = System.currentTimeMillis();
  private final long tomorrowMs = nowMs + Duration.ofDays(1).toMillis();

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private TestJobs jobs;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory.resolve("data"));
    broker.createTopic("jobs", 1);
    broker.createTopic("later", 1, TARGET, "jobs");
    jobs = new TestJobs(broker);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void aKeyShowsWhatHasBecomeOfItsJob() throws Exception {
    Job[] due = {new Job("delivered", "1", nowMs), new Job("late", "2", nowMs)};
    jobs.send("later", due);
    jobs.await("jobs", due);
    jobs.send(
        "later",
        new Job("late", null, nowMs),
        new Job("waits", "3", tomorrowMs),
        new Job("cancelled", "4", tomorrowMs),
        new Job("cancelled", null, nowMs));
    var keys = keys("delivered", "late", "waits", "cancelled", "never");
    var expected = List.of(DELIVERED, CANCELLED_OR_DELIVERED, WAITING, CANCELLED, NOT_FOUND);

    assertEquals(expected, states(admin().describeJobs(Caller.BROKER, "later", keys)));
    assertEquals(List.of("waits"), listed(request()).stream().map(JobChangesTest::key).toList());
    assertEquals(
        expected,
        states(admin().cancelJobs(Caller.BROKER, "later", TopicPrecondition.NONE, keys, true)));
    assertEquals(6, jobs.read("later").size());

    assertEquals(
        expected,
        states(admin().runJobs(Caller.BROKER, "later", TopicPrecondition.NONE, keys, false)));
    await(() -> jobs.read("jobs").size() >= 3);
    assertEquals(List.of("1", "2", "3"), jobs.read("jobs").stream().map(Job::value).toList());
    assertEquals(7, jobs.read("later").size());
  }

  @Test
  void aVersionSelectsNeitherANewerJobNorAnotherOne() throws Exception {
    jobs.send("later", new Job("a", "old", tomorrowMs), new Job("a", "new", tomorrowMs));
    var stale =
        new JobSelection.Versions(
            List.of(
                new Position(tomorrowMs, 0),
                new Position(tomorrowMs + 1, 1),
                new Position(tomorrowMs, 99),
                new Position(tomorrowMs, -1)),
            0);

    assertEquals(
        List.of(REPLACED, NOT_FOUND, NOT_FOUND, NOT_FOUND),
        states(admin().cancelJobs(Caller.BROKER, "later", TopicPrecondition.NONE, stale, false)));
    assertEquals(2, jobs.read("later").size());
  }

  @Test
  void aJobThatATransactionChangesIsLeftAlone() throws Exception {
    jobs.send("later", new Job("a", "1", tomorrowMs));
    try (var producer = broker.producer("transactional.id", "t")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record("a", "2", tomorrowMs)).get();
      jobs.send("later", new Job("b", "3", tomorrowMs));

      assertEquals(List.of("a", "b"), listed(request()).stream().map(JobChangesTest::key).toList());
      assertEquals(List.of(IN_TRANSACTION, WAITING), cancel("a", "b"));
      producer.abortTransaction();
    }
    await(() -> cancel("a").equals(List.of(WAITING)));
    assertEquals(List.of(), listed(request()));
  }

  @Test
  void aPauseHoldsDueJobsThroughARestartAndIsReported() throws Exception {
    assertTrue(setPaused(true));
    assertFalse(setPaused(true));
    jobs.send("later", new Job("a", "1", nowMs - 600_000), new Job("b", "2", nowMs - 600_000));
    broker.restart();

    await(() -> broker.metrics().get("minikafka.schedule.lateness").gauge().value() >= 600);
    assertEquals(ScheduleStatus.Cause.PAUSED, jobs.status("later").cause());
    assertEquals("jobs", jobs.status("later").target());
    assertEquals(List.of(WAITING), cancel("a"));
    assertEquals(List.of(CANCELLED), cancel("a"));

    assertTrue(setPaused(false));
    jobs.await("jobs", new Job("b", "2", nowMs - 600_000));
  }

  @Test
  void aCallAppliesOnlyToTheScheduleWithTheExpectedId() throws Exception {
    var topics = broker.controls().topics();
    var outdated = TopicPrecondition.ofId(topics.idOf("later").orElseThrow().toString());
    done(topics.delete(Caller.BROKER, "later", false).get());
    var current = TopicPrecondition.ofId(broker.createTopic("later", 1, TARGET, "jobs").toString());
    jobs.send("later", new Job("a", "1", tomorrowMs));
    assertTrue(setPaused(true));

    String recreated = "deleted and created again";
    var query = done(ScheduleMessages.query(request().build()));
    assertRefused(
        recreated,
        CompletableFuture.completedFuture(admin().listJobs(Caller.BROKER, query, outdated)));
    assertRefused(recreated, admin().runJobs(Caller.BROKER, "later", outdated, keys("a"), false));
    assertRefused(
        recreated, admin().cancelJobs(Caller.BROKER, "later", outdated, keys("a"), false));
    assertRefused(recreated, admin().setPaused(Caller.BROKER, "later", outdated, false, false));

    assertEquals(
        List.of(WAITING),
        states(admin().cancelJobs(Caller.BROKER, "later", current, keys("a"), false)));
    assertTrue(
        done(admin().setPaused(Caller.BROKER, "later", current, false, false).get()).changed());
  }

  @Test
  void onlyAScheduleWithATargetCanBeResumed() throws Exception {
    assertRefused(
        "is not a schedule",
        admin().setPaused(Caller.BROKER, "jobs", TopicPrecondition.NONE, true, false));
    assertRefused("must be 1 to 1000", admin().describeJobs(Caller.BROKER, "later", keys()));
    var empty = List.of(set(TARGET, ""));
    done(broker.controls().topics().updateConfig(Caller.BROKER, "later", empty, false).get());
    assertRefused(
        TARGET + "=jobs",
        admin().setPaused(Caller.BROKER, "later", TopicPrecondition.NONE, false, false));
  }

  @Test
  void largeJobsAreRunInSeveralWritesWithTheirHeaders() throws Exception {
    String[] keys = IntStream.range(0, 7).mapToObj(i -> "k" + i).toArray(String[]::new);
    String value = "v".repeat(400_000);
    try (var producer = broker.producer()) {
      for (String key : keys) {
        var job = record(key, value, tomorrowMs);
        job.headers().add("trace", key.getBytes(UTF_8));
        producer.send(job).get();
      }
    }
    assertTrue(setPaused(true));

    List<ScheduledJobStatus> before =
        done(
            admin()
                .runJobs(Caller.BROKER, "later", TopicPrecondition.NONE, keys(keys), false)
                .get());

    assertEquals(
        IntStream.range(0, 7).mapToObj(i -> Optional.of(new Position(tomorrowMs, i))).toList(),
        before.stream().map(ScheduledJobStatus::job).toList());
    List<FoundRecord> due = listed(request());
    assertEquals(
        List.of(keys), due.stream().map(job -> job.getHeaders(0).getValue().getText()).toList());
    assertTrue(due.stream().allMatch(job -> job.getTimestampMs() < tomorrowMs));
    assertEquals(14, jobs.read("later").size());
  }

  @Test
  void aListCanBePagedAndLimitedToOlderJobs() throws Exception {
    try (var producer = broker.producer()) {
      for (int i = 1_999; i >= 0; i--) {
        var _ = producer.send(record("k" + i, "v".repeat(i % 300), tomorrowMs + i / 2));
      }
    }
    List<FoundRecord> all = listed(request());
    assertEquals(2_000, all.size());
    assertEquals(
        List.of("k1", "k0", "k3"), all.stream().limit(3).map(JobChangesTest::key).toList());

    var next = request();
    next.getSearchBuilder().setMaxRecords(700);
    next.getAfterBuilder().setOffset(all.get(4).getOffset()).setDueTimeMs(tomorrowMs + 2);
    assertEquals(all.subList(5, 705), listed(next));
    assertEquals(all.subList(1_990, 2_000), listed(request().setBeforeOffset(10)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBulkChangeDoesNotReadItsEarlierPages(boolean withProducer) throws Exception {
    fill(10_000);
    for (int first = 0; first < 9_800; first += 980) {
      assertEquals(Collections.nCopies(980, WAITING), cancel(versions(first, first + 980, 10_000)));
      if (withProducer) {
        jobs.send("later", new Job("new" + first, "v", tomorrowMs));
      }
    }
    var last = versions(9_999, 10_000, 10_000);
    long all = bytesReadBy(() -> admin().describeJobs(Caller.BROKER, "later", keys("k0")));

    // Unlike a change, this wakes no delivery, whose reads would be counted.
    long read = bytesReadBy(() -> admin().describeJobs(Caller.BROKER, "later", last));

    assertTrue(read < all / 3, () -> read + " of " + all + " bytes");
  }

  @Test
  void aBulkChangeSeesWhatOthersHaveDoneBetweenItsPages() throws Exception {
    fill(1_000);
    assertTrue(setPaused(true));
    cancel(versions(0, 200, 1_000));
    // Its record directly follows those of the first page, and is remembered with them.
    cancel("k900");
    cancel(versions(200, 400, 1_000));
    jobs.send("later", new Job("k901", "new", tomorrowMs), new Job("k902", null, nowMs));
    cancel(versions(400, 600, 1_000));
    states(admin().runJobs(Caller.BROKER, "later", TopicPrecondition.NONE, keys("k903"), false));
    cancel("k901", "k903");
    cancel(versions(600, 800, 1_000));

    var page = versions(900, 905, 1_000);
    assertEquals(
        List.of(CANCELLED, REPLACED, CANCELLED, REPLACED, WAITING),
        states(admin().runJobs(Caller.BROKER, "later", TopicPrecondition.NONE, page, false)));
    assertEquals(List.of(CANCELLED, CANCELLED), cancel(versions(199, 201, 1_000)));
  }

  /** The job at offset i has the key "k" + i. */
  private void fill(int count) {
    try (var producer = broker.producer()) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(record("k" + i, "v", tomorrowMs + i));
      }
    }
  }

  private JobSelection versions(int from, int to, long checkedTo) {
    return new JobSelection.Versions(
        IntStream.range(from, to).mapToObj(i -> new Position(tomorrowMs + i, i)).toList(),
        checkedTo);
  }

  /** The least of three runs, because the delivery may still be reading during one. */
  private long bytesReadBy(Supplier<CompletableFuture<Result<List<ScheduledJobStatus>>>> call) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 3; i++) {
      long before = broker.readBytes();
      states(call.get());
      least = Math.min(least, broker.readBytes() - before);
    }
    return least;
  }

  @Test
  void aCancellationDoesNotStarveOrRefuseABusyProducer() throws Exception {
    jobs.send("later", new Job("a", "1", tomorrowMs));
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = broker.producer("enable.idempotence", "false", "retries", "0")) {
      producer.send(record("first", "v", tomorrowMs)).get();
      var cancelled =
          admin().cancelJobs(Caller.BROKER, "later", TopicPrecondition.NONE, keys("a"), false);
      while (!cancelled.isDone()) {
        sent.add(producer.send(record("k" + sent.size(), "v", tomorrowMs)));
      }
      assertEquals(List.of(WAITING), states(cancelled));
    }
    for (Future<?> acknowledged : sent) {
      acknowledged.get();
    }
  }

  private ScheduleAdministration admin() {
    return broker.controls().schedules();
  }

  private boolean setPaused(boolean paused) {
    return done(admin()
            .setPaused(Caller.BROKER, "later", TopicPrecondition.NONE, paused, false)
            .join())
        .changed();
  }

  private List<ScheduledJobStatus.State> cancel(String... keys) {
    return cancel(keys(keys));
  }

  private List<ScheduledJobStatus.State> cancel(JobSelection selection) {
    return states(
        admin().cancelJobs(Caller.BROKER, "later", TopicPrecondition.NONE, selection, false));
  }

  private static ScheduleServiceListJobsRequest.Builder request() {
    return ScheduleServiceListJobsRequest.newBuilder().setTopic("later");
  }

  private List<FoundRecord> listed(ScheduleServiceListJobsRequest.Builder request) {
    Feed<ScheduledJobPage> feed =
        done(
            admin()
                .listJobs(
                    Caller.BROKER,
                    done(ScheduleMessages.query(request.build())),
                    TopicPrecondition.NONE));
    try {
      return Stream.generate(() -> done(feed.next().join()))
          .takeWhile(Optional::isPresent)
          .flatMap(page -> ScheduleMessages.page(page.orElseThrow()).getJobsList().stream())
          .toList();
    } finally {
      feed.close();
    }
  }

  private static String key(FoundRecord job) {
    return job.getKey().getText();
  }

  private static JobSelection keys(String... keys) {
    return new JobSelection.Keys(Stream.of(keys).map(UTF_8::encode).toList());
  }

  private static List<ScheduledJobStatus.State> states(
      CompletableFuture<Result<List<ScheduledJobStatus>>> call) {
    return done(call.join()).stream().map(ScheduledJobStatus::state).toList();
  }

  private static ProducerRecord<byte[], byte[]> record(String key, String value, long dueMs) {
    return new ProducerRecord<>("later", 0, dueMs, key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private static void assertRefused(String text, CompletableFuture<? extends Result<?>> result) {
    String message = refused(result.join()).message();
    assertTrue(message.contains(text), message);
  }
}
