package io.minikafka.broker.schedule;

import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.topic.Fixtures.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.suite.Poll;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Applications register jobs in the schedule "later", which delivers to "jobs". */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
class RecurringJobsTest {
  /** Beyond the 366 days of a producer's due time, in most years. */
  private static final Recurrence LEAP_DAY = done(Recurrence.parse("0 0 29 2 *", Optional.empty()));

  private final long nowMs = System.currentTimeMillis();

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private TestJobs jobs;

  @BeforeEach
  void start() {
    start(EmbeddedBroker.start(directory.resolve("data")));
  }

  private void start(EmbeddedBroker started) {
    broker = started;
    broker.createTopic("jobs", 1);
    broker.createTopic("later", 1, TARGET, "jobs");
    jobs = new TestJobs(broker);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void manyRequestsAtOnceDoNotReadTheScheduleAgain() throws Exception {
    long tomorrowMs = nowMs + Duration.ofDays(1).toMillis();
    try (var producer = broker.producer()) {
      for (int i = 0; i < 5_000; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>("later", 0, tomorrowMs, bytes("k" + i), new byte[1000]));
      }
    }
    awaitWaiting(5_000);
    long readBefore = broker.readBytes();

    var requests = IntStream.range(0, 300).mapToObj(i -> register(job("id" + i % 100))).toList();

    for (int i = 0; i < requests.size(); i++) {
      assertEquals(LEAP_DAY.afterMs(nowMs), done(requests.get(i).get()).getFirst().dueMs());
    }
    awaitWaiting(5_100);
    long read = broker.readBytes() - readBefore;
    assertTrue(read < 2_500_000, read + " bytes were read");
    List<Job> log = jobs.read("later");
    for (int i = 0; i < requests.size(); i++) {
      int offset = (int) done(requests.get(i).get()).getFirst().offset();
      assertEquals("id" + i % 100, log.get(offset).key());
    }
  }

  @Test
  void aKafkaProducersJobRecursOnlyWithAValidExpression() throws Exception {
    long missedMs = nowMs - Duration.ofDays(300).toMillis();
    try (var producer = broker.producer()) {
      for (String cron : List.of("bad", LEAP_DAY.expression())) {
        var record = new ProducerRecord<>("later", 0, missedMs, bytes(cron), bytes("v"));
        record.headers().add("minikafka.cron", bytes(cron));
        producer.send(record).get();
      }
    }
    jobs.awaitNextDue("later", LEAP_DAY.afterMs(nowMs));
    jobs.await("jobs", new Job("bad", "v", missedMs), new Job("0 0 29 2 *", "v", missedMs));
    awaitWaiting(1);
  }

  @Test
  void aBadRequestStoresNothing() throws Exception {
    assertRefused("must have 1 to 256", register(job("")).get());
    assertRefused("has 258", register(job("é".repeat(129))).get());
    assertRefused("needs a value", register(job("a", null)).get());
    assertRefused("1 to 1000", register().get());
    assertRefused("not a schedule", register("jobs", List.of(job("a"))).get());
    assertRefused("no topic", register("typo", List.of(job("a"))).get());
    broker.createTopic("small", 1, TARGET, "jobs", "max.message.bytes", "1000");
    var large = job("b", ByteBuffer.allocate(2_000));
    assertRefused("1000", register("small", List.of(job("a"), large)).get());
    assertEquals(List.of(), jobs.read("small"));

    done(register(job("x".repeat(256))).get());
  }

  @Test
  void dataOfTheLastReleaseGetsNoRecurringJobUntilItIsFinalized() throws Exception {
    broker.close();
    Path old = Files.createDirectory(directory.resolve("old"));
    EmbeddedBroker.unpackFixture("v8/clean.tar.gz", old);
    broker = EmbeddedBroker.start(old, "security.enabled", "false");
    List<NewJob> job = List.of(job("a"));

    assertRefused("needs data format 9", register("reminders.later", job).get());
    done(broker.controls().upgrade().finalizeUpgrade(Caller.BROKER, false).get());
    done(register("reminders.later", job).get());
  }

  private void awaitWaiting(int count) throws Exception {
    Poll.await(() -> jobs.status("later").waiting().equals(new WaitingCount(count, true)));
  }

  private static NewJob job(String id) {
    return job(id, buffer("v"));
  }

  private static NewJob job(String id, ByteBuffer value) {
    var record = new RawRecord(System.currentTimeMillis(), null, value, _ -> {});
    return new NewJob(record, buffer(id), false, Optional.of(LEAP_DAY));
  }

  private CompletableFuture<Result<List<Position>>> register(NewJob... all) {
    return register("later", List.of(all));
  }

  private CompletableFuture<Result<List<Position>>> register(String topic, List<NewJob> all) {
    var quota = broker.controls().security().quotas().produce();
    var keys = KeyPlacement.always(TopicKeys.DEFAULT);
    var to = new Destination(topic, OptionalInt.empty(), keys, false, quota);
    return broker.controls().schedules().sendJobs(Caller.BROKER, to, all);
  }

  private static void assertRefused(String reason, Result<?> result) {
    String message = assertInstanceOf(Result.Refused.class, result).refusal().message();
    assertTrue(message.contains(reason), message);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static ByteBuffer buffer(String text) {
    return UTF_8.encode(text);
  }
}
