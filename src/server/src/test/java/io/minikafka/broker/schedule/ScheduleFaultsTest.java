package io.minikafka.broker.schedule;

import static io.minikafka.broker.health.Finding.Severity.BROKEN;
import static io.minikafka.broker.health.Finding.Severity.RISKY;
import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.health.Doctor;
import io.minikafka.broker.health.Finding;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Poll;
import io.minikafka.topic.TopicPrecondition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns, and what stays safe, when the schedule "later" cannot deliver. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
class ScheduleFaultsTest {
  private final long nowMs = System.currentTimeMillis();
  private final long tomorrowMs = nowMs + Duration.ofDays(1).toMillis();

  @TempDir Path data;
  private EmbeddedBroker broker;
  private TestJobs jobs;
  private UUID id;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(data);
    jobs = new TestJobs(broker);
    id = broker.createTopic("later", 1, TARGET, "jobs");
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void theDoctorNamesAnUnusableTarget() throws Exception {
    awaitFinding(RISKY, "the target 'jobs' does not exist");
    jobs.send("later", new Job("a", "v", nowMs));
    awaitFinding(BROKEN, "the target 'jobs' does not exist");

    broker.createTopic("jobs", 1, "confluent.value.schema.validation", "true");
    awaitFinding(BROKEN, "validates schemas");

    configure("jobs", "confluent.value.schema.validation", "false");
    Poll.await(() -> findings().isEmpty());
  }

  @Test
  void theDoctorReportsAPauseOnlyWithOverdueJobs() throws Exception {
    broker.createTopic("jobs", 1);
    done(
        broker
            .data()
            .topics()
            .setPaused("later", TopicPrecondition.NONE, true, false, _ -> {})
            .get());
    jobs.send("later", new Job("a", "v", tomorrowMs));
    jobs.awaitNextDue("later", tomorrowMs);
    assertEquals(List.of(), findings());

    jobs.send("later", new Job("b", "v", nowMs));
    awaitFinding(RISKY, "minikafka schedule resume later");
  }

  @Test
  void theLogAndTheDoctorNameAHoldOfTheClock() throws Exception {
    broker.createTopic("jobs", 1);
    var job = new Job("a", "v", nowMs + Duration.ofMinutes(19).toMillis());
    jobs.send("later", job);
    jobs.awaitNextDue("later", job.dueMs());
    try (var log = new LogLines(ScheduleRunner.class.getName())) {
      broker.moveClock(Duration.ofMinutes(20).toMillis());
      awaitFinding(BROKEN, "minikafka broker resume-retention");
      Poll.await(() -> log.lines().toString().contains("minikafka broker resume-retention"));
    }

    done(broker.controls().broker().resumeRetention(Caller.BROKER, List.of(), false).get());
    jobs.await("jobs", job);
    Poll.await(() -> findings().isEmpty());
  }

  @Test
  void aRepairPausesTheScheduleBecauseItMayRemoveACancellation() throws Exception {
    jobs.send("later", new Job("job", "v", nowMs), new Job("job", null, nowMs));
    jobs.send("later", new Job("other", "v", tomorrowMs));
    broker.stop();
    Path segment = data.resolve(id + "/0/00000000000000000000.log");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[new String(bytes, ISO_8859_1).lastIndexOf("job")] = 'X';
    Files.write(segment, bytes);
    broker.restart();
    broker.createTopic("jobs", 1);
    awaitFinding(BROKEN, "corrupt");

    repair(true);
    assertFalse(jobs.status("later").paused());
    repair(false);
    assertTrue(jobs.status("later").paused());
    var warnings = broker.controls().topics().scheduleWarnings(Caller.BROKER).ofRepair("later");
    assertTrue(warnings.toString().contains("recurring jobs"), "also while it is paused");
    jobs.awaitNextDue("later", nowMs);
    assertEquals(List.of(), jobs.read("jobs"));
  }

  private void repair(boolean validateOnly) throws Exception {
    done(
        broker
            .controls()
            .logs()
            .repair(Caller.BROKER, "later", 0, RepairAction.SKIP, 1, validateOnly)
            .get());
  }

  private void configure(String topic, String key, String value) throws Exception {
    var topics = broker.controls().topics();
    done(topics.updateConfig(Caller.BROKER, topic, List.of(set(key, value)), false).get());
  }

  private List<Finding> findings() {
    return new Doctor(broker.controls(), Access.UNRESTRICTED, one -> one.id().equals("schedules"))
        .check(Optional.empty(), Optional.empty(), true)
        .join()
        .findings();
  }

  private void awaitFinding(Finding.Severity severity, String text) throws Exception {
    new Poll(30, 20)
        .until(
            this::findings,
            () ->
                findings().stream()
                    .filter(one -> one.severity() == severity && one.resource().equals("later"))
                    .anyMatch(one -> one.message().contains(text)));
  }
}
