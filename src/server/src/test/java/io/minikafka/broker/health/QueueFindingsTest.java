package io.minikafka.broker.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.RestoreOffsets;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.share.Pause;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What doctor says about a declared queue with three jobs. */
@Timeout(120)
class QueueFindingsTest {
  private EmbeddedBroker broker;
  private PartitionId partition;

  @BeforeEach
  void declareQueue(@TempDir Path data) throws Exception {
    broker = EmbeddedBroker.start(data, "group.defaults", "share.record.lock.duration.ms=3600000");
    partition = new PartitionId(broker.createTopic("jobs", 1), 0);
    var resets = broker.controls().resets();
    assertInstanceOf(
        Result.Done.class,
        resets.startQueue(Caller.BROKER, "workers", "jobs", Optional.empty(), false).get());
    try (var producer = broker.producer()) {
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>("jobs", new byte[1])).get();
      }
    }
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void jobsWithoutAWorkerAreReportedAfterFiveMinutes() throws Exception {
    assertEquals(List.of(), findings());
    moveClock(Duration.ofMinutes(10));
    assertFindsOnly("Queue workers has jobs without a worker; the oldest was added 10m");
    try (var worker = worker()) {
      take(worker);
      assertEquals(List.of(), findings(), "running jobs are neither unattended nor behind");
    }
  }

  @Test
  void aPauseIsReportedOnlyWhenItIsLong() throws Exception {
    broker
        .data()
        .coordinator()
        .ask(ticket -> new GroupEvent.Request(ticket, "workers", new Pause(true, false)))
        .get();
    moveClock(Duration.ofMinutes(10));
    assertEquals(List.of(), findings());
    moveClock(Duration.ofMinutes(70));
    assertFindsOnly("Queue workers has been paused for 1h");
  }

  @Test
  void failuresAreReportedForAWeekAndThroughARestart() throws Exception {
    try (var worker = worker()) {
      take(worker).forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
      worker.commitSync();
    }
    broker.restart();
    assertFindsOnly("Queue workers has 3 failed jobs");
    moveClock(Duration.ofDays(8));
    assertEquals(List.of(), findings());
  }

  @Test
  void forgottenFailuresAreCounted() throws Exception {
    try (var worker = worker()) {
      take(worker).forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
      worker.commitSync();
    }

    var count = new FailedPage(new FailedKey("workers", partition, 0), List.of(), 500);
    var saved =
        new RestoreOffsets.Saved(
            "workers", GroupRecord.Group.SHARE, Map.of(), Map.of(), List.of(count));
    broker
        .data()
        .coordinator()
        .ask(ticket -> new RestoreOffsets(ticket, List.of(saved), List.of()))
        .get();

    assertTrue(
        findings()
            .contains(
                "Queue workers had too many failures to keep, and forgot 500 further failed jobs."),
        findings()::toString);
  }

  private void moveClock(Duration by) {
    broker.moveClock(by.toMillis());
  }

  private KafkaShareConsumer<String, String> worker() {
    var config =
        broker.clientConfig("group.id", "workers", "share.acknowledgement.mode", "explicit");
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("jobs"));
    return worker;
  }

  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> worker) throws Exception {
    List<ConsumerRecord<String, String>> jobs = new ArrayList<>();
    Poll.await(() -> {
      worker.poll(Duration.ofMillis(100)).forEach(jobs::add);
      return !jobs.isEmpty();
    });
    assertEquals(3, jobs.size());
    return jobs;
  }

  private List<String> findings() {
    return new Doctor(
            broker.controls(), Access.UNRESTRICTED, List.of(Check.QUEUES, Check.LAG)::contains)
        .check(Optional.empty(), Optional.empty(), true).join().findings().stream()
            .map(Finding::message)
            .toList();
  }

  private void assertFindsOnly(String start) {
    List<String> found = findings();
    assertTrue(found.size() == 1 && found.getFirst().startsWith(start), found::toString);
  }
}
