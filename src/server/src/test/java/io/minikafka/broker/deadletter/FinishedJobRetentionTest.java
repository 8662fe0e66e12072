package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
import static io.minikafka.broker.deadletter.QueueRig.TOPIC;
import static io.minikafka.broker.deadletter.QueueRig.value;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.health.Check;
import io.minikafka.broker.health.Doctor;
import io.minikafka.broker.health.Finding;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.log.backup.Restore;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingChange;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single cases of {@code retention.finished.ms}; see also {@link FinishedJobSimulationTest}. */
@Extended
@Timeout(120)
class FinishedJobRetentionTest {
  private static final String LIMIT = "retention.finished.ms";
  private static final long FAILED = 12;

  @TempDir Path root;
  private QueueRig rig;
  private Consumer<Duration> skip;

  @AfterEach
  void stop() {
    rig.close();
  }

  @Test
  void quietQueueEmptiesByItselfAndRollsNoSegmentsBehindAFailedJob() throws Exception {
    start(LIMIT, "1h");
    rig.send(3);
    rig.work("g", _ -> Action.FINISH);
    skip.accept(Duration.ofHours(1));
    await(() -> {
      skip.accept(Duration.ofSeconds(30));
      return rig.start(0) == 3;
    });

    for (int i = 0; i < 10; i++) {
      rig.send(2);
      rig.work("g", job -> job.receipt().offset() == 4 ? Action.REJECT : Action.FINISH);
      skip.accept(Duration.ofHours(2));
      rig.pass();
    }
    assertEquals(2, rig.partition(0).maintenance().segments(0, 100).size());
  }

  @Test
  void steadyQueueWithDefaultSegmentsKeepsLittleMoreThanItsLimit() throws Exception {
    start(LIMIT, "7d");
    for (int day = 1; day <= 20; day++) {
      rig.send(1);
      assertEquals(1, rig.work("g", _ -> Action.FINISH));
      skip.accept(Duration.ofDays(1).plusMinutes(1));
      long tooOld = Math.max(0, day - 6);
      await(() -> {
        rig.pass();
        return rig.start(0) >= tooOld;
      });
      assertEquals(tooOld, rig.start(0));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"copy.record.enable=true", "topic.name="})
  void lettersWithoutCopiesKeepTheirOriginalsAfterAChangeOfTheGroup(String change)
      throws Exception {
    start(LIMIT, "1d", "segment.bytes", "1024");
    failOneWithoutACopy();
    configureLetters(change);
    skip = rig.broker.restartWithSkippingTime();

    skip.accept(Duration.ofDays(29));
    rig.pass();
    assertEquals(0, rig.start(0));
    await(() -> {
      skip.accept(Duration.ofDays(2));
      rig.pass();
      return rig.start(0) == 20;
    });
  }

  @Test
  void originalsGoOnceTheEarlierLettersAreDismissed() throws Exception {
    start(LIMIT, "0", "segment.bytes", "1024");
    failOneWithoutACopy();
    configureLetters("copy.record.enable=true");
    value(rig.queues().dismiss(Access.UNRESTRICTED, "g", Optional.empty(), false));
    await(() -> {
      rig.pass();
      return rig.start(0) == 20;
    });
  }

  private void failOneWithoutACopy() throws Exception {
    rig.broker.createTopic("dlq.t", 1, "errors.deadletterqueue.group.enable", "true");
    configureLetters("topic.name=dlq.t");
    sendAndFailOne();
    await(() -> rig.queues().written() == 1);
    // A pass waits until the group has stored the letter.
    rig.pass();
  }

  private void configureLetters(String config) throws Exception {
    String[] parts = config.split("=", -1);
    rig.configure("g", Map.of("errors.deadletterqueue." + parts[0], parts[1]));
  }

  @Test
  void resetBeforeTheDeletionKeepsItsJobsAndOneDuringItIsRefused() throws Exception {
    start(LIMIT, "1d", "segment.bytes", "1024");
    sendAndFailOne();
    // Unlike a skip, this starts no pass of the broker's own.
    alter(LIMIT, "0");
    for (int resetAtQuery : List.of(1, 2)) {
      List<Boolean> resets = new ArrayList<>();
      rig.pass(
              needs -> {
                resets.add(resets.size() + 1 == resetAtQuery && resetToStart());
                return needs;
              })
          .get();
      assertEquals(List.of(resetAtQuery == 1, false), resets);
      assertEquals(resetAtQuery == 1, rig.start(0) == 0);
      rig.work("g", _ -> Action.FINISH);
    }
  }

  private boolean resetToStart() {
    try {
      return rig.reset("g", rig.partition(0).id(), 0);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void clockJumpDeletesNothingWhileItIsOnHold() throws Exception {
    rig = new QueueRig(EmbeddedBroker.start(root.resolve("data")));
    rig.broker.createTopic(TOPIC, 1, LIMIT, "1d", "segment.bytes", "1024");
    rig.declare("g", Map.of());
    sendAndFailOne();
    rig.broker.moveClock(Duration.ofDays(40).toMillis());
    rig.pass();
    assertEquals(0, rig.start(0));
  }

  @Test
  void corruptOffsetsLogStopsTheDeletion() throws Exception {
    start("segment.bytes", "1024");
    rig.declare("lost-group", Map.of());
    sendAndFailOne();
    var offsets = rig.broker.data().topics().topic("__consumer_offsets").orElseThrow();
    rig.broker.stop();
    Path file = root.resolve("data/" + offsets.id() + "/0/00000000000000000000.log");
    String log = Files.readString(file, ISO_8859_1);
    Files.writeString(file, log.replace("lost-group", "gone-group"), ISO_8859_1);
    rig.broker.restart();
    alter(LIMIT, "0");
    rig.pass();
    assertTrue(rig.coordinator().describe("lost-group").get().isEmpty());
    assertEquals(0, rig.start(0));
  }

  @Test
  void previewCountsOnlyWhatNoGroupNeeds() throws Exception {
    start("segment.bytes", "1024");
    sendAndFailOne();
    skip.accept(Duration.ofDays(2));
    for (var days : Map.of("1d", FAILED, "3d", 0L).entrySet()) {
      var change = List.of(SettingChange.set(LIMIT, days.getKey()));
      var changed = value(topics().updateConfig(Caller.BROKER, TOPIC, change, true)).entry();
      var preview = value(topics().previews().ofConfigs(changed));
      assertEquals(List.of(LIMIT), preview.loweredConfigs());
      assertEquals(OptionalLong.of(days.getValue()), preview.records());
      assertEquals(
          List.of(), topics().jobWarnings(Access.UNRESTRICTED).ofOffsets(preview.offsets()).get());
    }
  }

  @Test
  void compactionIsRefusedFromEitherSide() throws Exception {
    start(LIMIT, "1d");
    var compact = SettingChange.set("cleanup.policy", "compact,delete");
    var both = List.of(compact, SettingChange.set(LIMIT, "1d"));
    var byDefault = List.of(SettingChange.set("cleanup.policy", "compact"));
    value(topics().updateDefaults(Caller.BROKER, DynamicDefaults.Scope.CLUSTER, byDefault, false));
    for (CompletableFuture<? extends Result<?>> change :
        List.of(
            topics().updateConfig(Caller.BROKER, TOPIC, List.of(compact), false),
            topics().create(Caller.BROKER, "other", 1, both, false),
            topics().create(Caller.BROKER, "other", 1, List.of(both.getLast()), false))) {
      String message = assertInstanceOf(Result.Refused.class, change.get()).refusal().message();
      assertTrue(message.contains("must be -1 in a compacted topic"), message);
    }
  }

  @Test
  void doctorNamesWhatKeepsATopicAndFailedJobsInTheirLastWeek() throws Exception {
    start(LIMIT, "1d");
    try (var producer = rig.broker.producer()) {
      for (int i = 0; i < 1_100; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[1]));
      }
    }
    assertEquals(List.of(), findings());
    skip.accept(Duration.ofDays(2));
    String keeps = "Topic t keeps many records beyond its retention.finished.ms, because queue g ";
    assertEquals(List.of(keeps + "has not finished offset 0 of partition 0."), findings());
    await(() ->
        rig.work("g", job -> job.receipt().offset() == 5 ? Action.REJECT : Action.FINISH) == 0);
    assertEquals(List.of(keeps + "has a failed job at offset 5 of partition 0."), findings());
    skip.accept(Duration.ofDays(24));
    String expiring = findings().getFirst();
    assertTrue(
        expiring.startsWith("Queue g has failed jobs in topic t that can be deleted in "),
        expiring);
    value(rig.queues().dismiss(Access.UNRESTRICTED, "g", Optional.empty(), false));
    assertEquals(List.of(), findings());
  }

  @Test
  void deletionContinuesAfterABackupIsRestored() throws Exception {
    start(LIMIT, "1d", "segment.bytes", "1024");
    sendAndFailOne();
    byte[] archive = rig.broker.archive();
    rig.close();
    Path restored = root.resolve("restored");
    new Restore(new LocalDisk(), restored).run(new ByteArrayInputStream(archive));
    use(EmbeddedBroker.start(restored));
    skip.accept(Duration.ofDays(2));
    requireDeletedUpToTheFailedJob();
  }

  @Test
  void offloadedJobsAreDeletedAndARestoredTopicKeepsThemUntilTheLimitIsSetAgain() throws Exception {
    var bucket = new MemoryBucket();
    use(EmbeddedBroker.start(root.resolve("data"), bucket::newClient));
    rig.broker.awaitGauge("minikafka.bucket.owner", 1);
    rig.broker.createTopic(TOPIC, 1, LIMIT, "1h", "segment.bytes", "1024");
    rig.declare("g", Map.of());
    sendAndAwaitOffload(6);
    rig.work("g", _ -> Action.FINISH);
    skip.accept(Duration.ofMinutes(20));
    sendAndAwaitOffload(14);
    rig.work("g", job -> job.receipt().offset() == FAILED ? Action.REJECT : Action.FINISH);
    skip.accept(Duration.ofMinutes(20));

    value(topics().delete(Caller.BROKER, TOPIC, false));
    var feed =
        value(
            CompletableFuture.completedFuture(
                topics()
                    .restore(
                        Caller.BROKER,
                        new TopicHistory.Request(
                            TOPIC, OptionalLong.empty(), TOPIC, false, false, false))));
    await(() -> value(feed.next()).orElseThrow().outcome().isPresent());
    assertFalse(rig.topic().settings().store().cleanup().deletesFinished());
    skip.accept(Duration.ofHours(2));
    rig.pass();
    assertEquals(0, rig.start(0));

    alter(LIMIT, "1h");
    requireDeletedUpToTheFailedJob();
  }

  private void sendAndAwaitOffload(int jobs) throws Exception {
    rig.send(jobs);
    await(() -> {
      skip.accept(Duration.ofMillis(200));
      return rig.partition(0).maintenance().remoteEnd() >= rig.partition(0).highWatermark() - 2;
    });
  }

  private void requireDeletedUpToTheFailedJob() throws Exception {
    await(() -> {
      rig.pass();
      return rig.start(0) > 0;
    });
    var all = new DeadLetterQueues.RedriveRequest("g", List.of(), false, false);
    assertEquals(1, value(rig.queues().redrive(Caller.BROKER, all)).originals());
    await(() -> rig.work("g", _ -> Action.FINISH) == 1);
    await(() -> {
      rig.pass();
      return rig.start(0) >= 20;
    });
  }

  private void start(String... configs) throws Exception {
    use(EmbeddedBroker.start(root.resolve("data")));
    rig.broker.createTopic(TOPIC, 1, configs);
    rig.declare("g", Map.of());
  }

  private void use(EmbeddedBroker broker) {
    rig = new QueueRig(broker);
    skip = broker.restartWithSkippingTime();
  }

  private void sendAndFailOne() throws Exception {
    rig.send(20);
    assertEquals(
        20, rig.work("g", job -> job.receipt().offset() == FAILED ? Action.REJECT : Action.FINISH));
  }

  private void alter(String key, String value) throws Exception {
    value(
        topics().updateConfig(Caller.BROKER, TOPIC, List.of(SettingChange.set(key, value)), false));
  }

  private TopicAdministration topics() {
    return rig.broker.controls().topics();
  }

  private List<String> findings() {
    return new Doctor(rig.broker.controls(), Access.UNRESTRICTED, Check.FINISHED_JOBS::equals)
        .check(Optional.empty(), Optional.empty(), true).join().findings().stream()
            .map(Finding::message)
            .toList();
  }
}
