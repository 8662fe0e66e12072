package io.minikafka.undo;

import static io.minikafka.suite.Poll.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.schedule.JobSelection;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.schedule.ScheduledJobStatus;
import io.minikafka.broker.topics.TopicHistory.Outcome;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.RestoreSource;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import io.minikafka.topic.SchedulePauses;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicPrecondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The schedule "t" has delivered one job, and another waits, when it is deleted. */
@Extended
class ScheduleRestoreTest extends UndoRig {
  private static final String TARGET = "schedule.target.topic";

  /** Below the size of a jump that the broker distrusts. */
  private static final long DELAY_MS = 200_000;

  private final long nowMs = System.currentTimeMillis();

  @BeforeEach
  void deliverOneJobAndDeleteTheSchedule() throws Exception {
    broker.createTopic("jobs", 1);
    broker.createTopic("t", 1, TARGET, "jobs");
    schedule("waiting", nowMs + DELAY_MS);
    schedule("delivered", nowMs);
    awaitJobs("delivered");
    // The copy is visible before its mark is stored. This call waits for the step that does both.
    var job = new JobSelection.Keys(List.of(UTF_8.encode("delivered")));
    var described = broker.controls().schedules().describeJobs(Caller.BROKER, "t", job);
    assertEquals(
        ScheduledJobStatus.State.DELIVERED,
        RefusedException.orThrow(described.get()).getFirst().state());
    delete("t");
  }

  @Test
  void aRestoreReturnsToTheJobsOfItsPoint() throws Exception {
    restore(UNDELETE);
    schedule("new", nowMs - 1);
    awaitJobs("delivered", "new");
    broker.moveClock(DELAY_MS);
    awaitJobs("delivered", "new", "waiting");
  }

  @Test
  void aCopyIsPausedAndKnowsWhatWasDelivered() throws Exception {
    restore(as("copy", false));
    assertEquals("", status("copy").target());

    broker.moveClock(DELAY_MS);
    var resume = List.of(SettingChange.set(TARGET, "jobs"));
    RefusedException.orThrow(topics().updateConfig(Caller.BROKER, "copy", resume, false).get());
    awaitJobs("delivered", "waiting");
  }

  @Test
  void aRestoreToAnEarlierPointPausesBothSchedules() throws Exception {
    var toThePoint = as("t", true);
    restore(UNDELETE);
    broker.moveClock(DELAY_MS);
    awaitJobs("delivered", "waiting");

    Outcome outcome = restore(toThePoint);

    assertEquals("", status(outcome.replacedAs()).target());
    assertTrue(status("t").paused());
    assertTrue(outcome.notes().toString().contains("schedule resume t"), outcome::toString);

    RefusedException.orThrow(
        broker.data().topics().setPaused("t", TopicPrecondition.NONE, false, false, _ -> {}).get());
    awaitJobs("delivered", "waiting", "waiting");
  }

  @Test
  void aRecurringJobRunsOnceForTheTimeOfItsDeletionAndContinues() throws Exception {
    restore(UNDELETE);
    byte[] name = "tick".getBytes(UTF_8);
    var job = new ProducerRecord<>("t", 0, nowMs + DELAY_MS / 4, name, name);
    job.headers().add("minikafka.cron", "@yearly".getBytes(UTF_8));
    producer.send(job).get();
    delete("t");
    broker.moveClock(DELAY_MS);

    restore(UNDELETE);

    awaitJobs("delivered", "tick", "waiting");
    await(() -> status("t").nextDueMs().orElse(0) > nowMs + DELAY_MS);
  }

  @Test
  void anOrdinaryTopicDoesNotReplaceASchedule() throws Exception {
    broker.createTopic("t", 1);
    schedule("stranded", nowMs);
    delete("t");
    broker.createTopic("t", 1, TARGET, "jobs");

    assertRefused(UNDELETE, BrokerError.NOT_POSSIBLE, "is a schedule");
    restore(as("copy", false));
  }

  @Test
  void aRestoreDoesNotExceedTheLimitOfSchedules() throws Exception {
    broker.createTopic("other", 1, TARGET, "jobs");
    broker.data().topics().limitSchedules(1);

    var dryRun = new Request("t", OptionalLong.empty(), "t", false, false, true);
    assertRefused(dryRun, BrokerError.LIMIT_REACHED, "allows 1 schedules");
    assertRefused(UNDELETE, BrokerError.LIMIT_REACHED, "allows 1 schedules");
    // A copy has no target, and so needs no memory.
    restore(as("copy", false));
  }

  @Test
  void aRestoreMayReplaceAScheduleAtTheLimit() throws Exception {
    broker.data().topics().limitSchedules(1);
    var toThePoint = as("t", true);
    restore(UNDELETE);
    restore(toThePoint);
    assertEquals("jobs", status("t").target());
  }

  @Test
  void theLimitIsCheckedAgainAfterTheDownload() throws Exception {
    broker.createTopic("other", 1, TARGET, "jobs");
    broker.createTopic("t", 1);
    produce("t", "a", 1);
    // The restore saves the existing topic between its download and its commit.
    hook =
        (operation, _) -> {
          if (operation.name().equals("PUT")) {
            broker.data().topics().limitSchedules(1);
          }
          return MemoryBucket.Fault.NONE;
        };
    assertRefused(UNDELETE, BrokerError.LIMIT_REACHED, "allows 1 schedules");
  }

  @Test
  void aRecoveryPointKeepsThePauseAndTheTarget() throws Exception {
    restore(UNDELETE);
    var schedules = broker.controls().schedules();
    RefusedException.orThrow(
        schedules.setPaused(Caller.BROKER, "t", TopicPrecondition.NONE, true, false).get());

    delete("t");
    restore(UNDELETE);
    assertTrue(status("t").paused());
    assertEquals("jobs", status("t").target());
  }

  @Test
  void aRestoreOfTheBucketPausesSchedulesUnlessNothingWasLost() throws Exception {
    restore(UNDELETE);
    broker.stop();
    assertEquals(List.of("t"), restoreBucket("drill", false));
    assertEquals(List.of(), restoreBucket("successor", true));
    // The clean stop has been used, so the successor may have acknowledged more.
    assertEquals(List.of("t"), restoreBucket("third", true));
  }

  /** Returns the schedules that it has paused. */
  private List<String> restoreBucket(String directory, boolean claim) throws IOException {
    List<String> paused = new ArrayList<>();
    RestoreSource point =
        new BucketRestore(bucket.newClient(), Runnable::run, System::nanoTime)
            .open(new BucketRestore.Options(claim, Optional.empty(), false));
    point.afterLoss(meta -> paused.addAll(SchedulePauses.pauseAll(meta)));
    new Restore(new LocalDisk(), root.resolve(directory)).run(point);
    return paused;
  }

  @Test
  void aCancellationAfterARestoreSkipsTheLostOffsets() throws Exception {
    var toThePoint = as("t", true);
    restore(UNDELETE);
    schedule("lost", nowMs + DELAY_MS);
    restore(toThePoint);
    Partition log = broker.data().topics().topic("t").orElseThrow().partitions().getFirst();
    long resumeOffset = log.resumeOffset();
    assertTrue(resumeOffset > log.highWatermark());

    var job = new JobSelection.Keys(List.of(UTF_8.encode("waiting")));
    RefusedException.orThrow(
        broker
            .controls()
            .schedules()
            .cancelJobs(Caller.BROKER, "t", TopicPrecondition.NONE, job, false)
            .get());

    assertEquals(resumeOffset + 1, log.highWatermark());
    await(() -> status("t").nextDueMs().isEmpty());
  }

  private void schedule(String job, long dueMs) throws Exception {
    byte[] bytes = job.getBytes(UTF_8);
    producer.send(new ProducerRecord<>("t", 0, dueMs, bytes, bytes)).get();
  }

  private ScheduleStatus status(String topic) throws IOException {
    return topics().scheduleStatus(entry(topic).id()).orElseThrow();
  }

  private void awaitJobs(String... jobs) throws Exception {
    await(() -> read("jobs").size() >= jobs.length);
    assertEquals(List.of(jobs), read("jobs"));
  }
}
