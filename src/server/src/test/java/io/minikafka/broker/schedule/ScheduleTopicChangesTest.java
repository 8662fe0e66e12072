package io.minikafka.broker.schedule;

import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static io.minikafka.topic.SettingChange.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.broker.topics.ChangeOutcome;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.caller.Caller;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicPrecondition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What creating, changing and deleting topics does to the schedule "later" and its target. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
class ScheduleTopicChangesTest {
  private final long nowMs = System.currentTimeMillis();
  private final long soonMs = nowMs + Duration.ofMinutes(30).toMillis();

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private TestJobs jobs;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory.resolve("data"));
    jobs = new TestJobs(broker);
    broker.createTopic("jobs", 1);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void anAutoCreatedTopicBecomesAScheduleAndItsJobsRunWhenDue() throws Exception {
    var due = new Job("a", "due", nowMs);
    var waiting = new Job("b", "waiting", soonMs);
    jobs.send("later", waiting, new Job("c", "cancelled", nowMs), due, new Job("c", null, nowMs));

    TopicEntry validated = done(convert("later", true)).entry();
    assertTrue(done(topics().previews().ofConfigs(validated).get()).convertsToSchedule());
    assertFalse(done(topics().describe("later")).entry().own().isSchedule());

    done(convert("later", false));
    jobs.await("jobs", due);
    jobs.awaitNextDue("later", soonMs);
    assertThrows(ExecutionException.class, () -> jobs.send("later", new Job(null, "x", nowMs)));
    broker.moveClock(soonMs - nowMs);
    broker.restart();
    jobs.await("jobs", due, waiting);
  }

  @Test
  void theTimeOfACancellationIsIgnored() throws Exception {
    broker.createTopic("later", 1, TARGET, "jobs");
    jobs.send(
        "later",
        new Job("a", "v", soonMs),
        new Job("b", "v", soonMs),
        new Job("c", "v", soonMs + 1));
    jobs.send("later", new Job("a", null, 1));
    var server = ClientSettings.builder(new ServerAddress("127.0.0.1", broker.port())).build();
    try (var producer = Producer.open(ProducerSettings.builder(server).build())) {
      producer.send(ProducerRecord.tombstone("later", new byte[] {'b'}).at(nowMs * 1000)).get();
    }
    jobs.awaitNextDue("later", soonMs + 1);

    assertThrows(ExecutionException.class, () -> jobs.send("later", new Job("a", "", 1)));
    assertThrows(ExecutionException.class, () -> jobs.send("jobs", new Job("a", null, nowMs * 2)));
  }

  @Test
  void aStartWarnsIfADeclaredScheduleIsAnOrdinaryTopic() {
    String declared = "later:1:" + TARGET + "=jobs";
    broker.createTopic("later", 1);
    try (var log = new LogLines("io.minikafka.app")) {
      broker.restart("topics", declared);
      assertTrue(log.lines().toString().contains("'later' has no " + TARGET), "" + log.lines());
    }
    done(convert("later", false));
    try (var log = new LogLines("io.minikafka.app")) {
      broker.restart("topics", declared);
      assertFalse(log.lines().toString().contains("Topic 'later' has"), "" + log.lines());
    }
  }

  @Test
  void kafkasApiDoesNotConvertATopic() throws Exception {
    broker.createTopic("later", 1);
    try (var admin = broker.admin()) {
      var change = new AlterConfigOp(new ConfigEntry(TARGET, "jobs"), AlterConfigOp.OpType.SET);
      var altered =
          admin.incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "later"), List.of(change)));
      String error = assertThrows(ExecutionException.class, altered.all()::get).getMessage();
      assertTrue(error.contains("auto-created") && error.contains("--allow-data-loss"), error);
    }
  }

  @Test
  void aTopicThatHoldsOtherThingsThanJobsIsNotConverted() throws Exception {
    broker.createTopic("wide", 2);
    assertNotConverted("wide", "it has 2 partitions");

    // The record without a key is beyond the first read.
    var large = new Job("k", "x".repeat(600_000), nowMs);
    jobs.send("keyless", large, large, large, new Job(null, "v", nowMs), large);
    assertNotConverted("keyless", "offset 3 has no key");

    broker.createTopic("stamped", 1, "message.timestamp.type", "LogAppendTime");
    jobs.send("stamped", new Job("k", "v", soonMs));
    var both = List.of(set(TARGET, "jobs"), SettingChange.reset("message.timestamp.type"));
    assertTrue(refused(change("stamped", both, false)).message().contains("LogAppendTime"));

    broker.createTopic("target", 1);
    broker.createTopic("later", 1, TARGET, "target");
    assertNotConverted("target", "the target of a schedule");

    jobs.send("consumed", new Job("k", "v", nowMs));
    try (var admin = broker.admin()) {
      var offsets = Map.of(new TopicPartition("consumed", 0), new OffsetAndMetadata(1));
      admin.alterConsumerGroupOffsets("readers", offsets).all().get();
      assertNotConverted("consumed", "committed offsets");
      admin.deleteConsumerGroups(List.of("readers")).all().get();
    }
    done(convert("consumed", false));
  }

  @Test
  void theNameOfADeletedScheduleIsNotAutoCreated() throws Exception {
    broker.createTopic("later", 1, TARGET, "jobs");
    delete("later");
    assertFalse(isAutoCreated("later"));
    broker.restart();
    assertFalse(isAutoCreated("later"));
    assertTrue(isAutoCreated("other"));

    broker.createTopic("later", 1);
    delete("later");
    broker.restart();
    assertTrue(isAutoCreated("later"));
  }

  @Test
  void warningsNameTheScheduleAndTheCause() throws Exception {
    broker.createTopic("later", 1, TARGET, "jobs");
    broker.createTopic("plain", 1);
    var warnings = topics().scheduleWarnings(Caller.BROKER);
    assertEquals(List.of(), warnings.ofDeletion("later"));
    assertEquals(List.of(), warnings.ofDeletion("plain"));
    assertEquals(List.of(), warnings.ofRecordDeletion("jobs"));
    assertEquals(List.of(), warnings.ofConfigs(validate("jobs", "retention.ms", "1h")));
    assertEquals(List.of(), warnings.ofConfigs(validate("later", TARGET, "plain")));

    jobs.send("later", new Job("a", "v", soonMs));
    jobs.awaitNextDue("later", soonMs);
    assertWarns("until " + Instant.ofEpochMilli(soonMs), warnings.ofDeletion("later"));
    assertWarns("cancels their jobs", warnings.ofRecordDeletion("later"));
    assertWarns("'later' wait while its target 'jobs' does not", warnings.ofDeletion("jobs"));
    assertWarns("'jbos' does not exist", warnings.ofConfigs(validate("later", TARGET, "jbos")));
    assertWarns(
        "'later' wait while the target 'jobs' validates schemas",
        warnings.ofConfigs(validate("jobs", "confluent.value.schema.validation", "true")));
  }

  @Test
  void aTargetsWarningsFollowItsSchedules() throws Exception {
    broker.createTopic("later", 1, TARGET, "jobs");
    broker.createTopic("early", 1);
    assertEquals(List.of("later"), schedulesBlockedByDeleting("jobs"));
    done(convert("early", false));
    assertEquals(List.of("early", "later"), schedulesBlockedByDeleting("jobs"));
    broker.restart();
    assertEquals(List.of("early", "later"), schedulesBlockedByDeleting("jobs"));
    done(change("later", List.of(set(TARGET, "other")), false));
    assertEquals(List.of("early"), schedulesBlockedByDeleting("jobs"));
    delete("early");
    assertEquals(List.of(), schedulesBlockedByDeleting("jobs"));
  }

  private List<String> schedulesBlockedByDeleting(String target) {
    return done(topics().delete(Caller.BROKER, target, TopicPrecondition.NONE, true).join())
        .scheduleWarnings()
        .stream()
        .map(warning -> warning.split("'", -1)[1])
        .toList();
  }

  @Test
  void aWarningHidesAScheduleThatTheCallerMayNotDescribe() throws Exception {
    broker.createTopic("later", 1, TARGET, "jobs");
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart("security.enabled", "true", "security.admin-password-file", "" + password);
    TestAcls.set(broker.controls().security(), "allow alice all topic jobs");
    var warnings = topics().scheduleWarnings(new Caller(1, "alice", "", "127.0.0.1"));
    assertWarns("the jobs of a schedule wait", warnings.ofDeletion("jobs"));
  }

  private TopicAdministration topics() {
    return broker.controls().topics();
  }

  private Result<TopicDescription> change(
      String name, List<SettingChange> changes, boolean validateOnly) {
    return topics()
        .updateConfig(Caller.BROKER, name, TopicPrecondition.NONE, changes, true, validateOnly)
        .join()
        .map(ChangeOutcome::value);
  }

  private Result<TopicDescription> convert(String name, boolean validateOnly) {
    return change(name, List.of(set(TARGET, "jobs")), validateOnly);
  }

  private TopicEntry validate(String name, String key, String value) {
    return done(change(name, List.of(set(key, value)), true)).entry();
  }

  private void delete(String name) {
    done(topics().delete(Caller.BROKER, name, false).join());
  }

  /** A consumer returns the first response, where a producer would retry until its timeout. */
  private boolean isAutoCreated(String name) {
    try (var consumer = broker.consumer()) {
      return !consumer.partitionsFor(name).isEmpty();
    }
  }

  private void assertNotConverted(String name, String reason) {
    for (boolean validateOnly : List.of(true, false)) {
      String message = refused(convert(name, validateOnly)).message();
      assertTrue(message.contains(reason) && message.contains("auto-created"), message);
    }
  }

  private static void assertWarns(String text, List<String> warnings) {
    assertTrue(warnings.size() == 1 && warnings.getFirst().contains(text), warnings::toString);
  }
}
