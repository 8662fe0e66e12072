package io.minikafka.app;

import static io.minikafka.app.EmbeddedBroker.value;
import static io.minikafka.caller.Caller.BROKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.offsets.OffsetPlan;
import io.minikafka.broker.offsets.PartitionSelection;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.broker.topics.ChangeOutcome;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.quota.Quotas;
import io.minikafka.suite.Extended;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicPrecondition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker refuses a change whose preview is outdated, but not because records came or went. */
@NullMarked
@Extended
class PreconditionsTest {
  @TempDir Path directory;
  private EmbeddedBroker broker;
  private ControlPlane controls;
  private TopicAdministration topics;
  private String id;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory.resolve("data"));
    controls = broker.controls();
    topics = controls.topics();
    id = broker.createTopic("t", 1).toString();
    produce(10);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void aTopicsChangeAppliesOnlyToTheTopicWithThatId() {
    value(topics.delete(BROKER, "t", false).join());
    var current = TopicPrecondition.ofId(broker.createTopic("t", 1).toString());
    var outdated = TopicPrecondition.ofId(id);
    produce(10);
    arriveAndExpire();
    assertRefused(BrokerError.STATE_MOVED, repair(outdated));
    assertRefused(BrokerError.NOT_DAMAGED, repair(current));

    List<Function<TopicPrecondition, CompletableFuture<? extends Result<?>>>> changes =
        List.of(
            shown -> configure(shown, "retention.ms", "5000000"),
            shown -> topics.addPartitions(BROKER, "t", shown, 2, false, _ -> {}),
            shown -> topics.deleteRecords(BROKER, "t", shown, List.of(new LogStart(0, 10)), false),
            shown -> topics.delete(BROKER, "t", shown, false));
    for (var change : changes) {
      var before = value(topics.describe("t")).entry();
      assertRefused(BrokerError.STATE_MOVED, change.apply(outdated));
      assertEquals(before, value(topics.describe("t")).entry());
      assertInstanceOf(Result.Done.class, change.apply(current).join());
    }
    assertRefused(BrokerError.UNKNOWN_TOPIC, changes.getLast().apply(current));
  }

  @Test
  void aConfigChangeDependsOnlyOnTheValuesThatWereShown() {
    value(configure(TopicPrecondition.NONE, "retention.ms", "5000000").join());
    var shown = new TopicPrecondition(id, Map.of("retention.ms", "5000000"));
    value(configure(TopicPrecondition.NONE, "segment.bytes", "2097152").join());

    value(configure(shown, "retention.ms", "6000000").join());
    assertRefused(BrokerError.STATE_MOVED, configure(shown, "retention.ms", "7000000"));
  }

  @Test
  void anUndoAppliesOnlyToTheResetThatWasShown() {
    reset(2);
    OptionalLong first = previewUndo();
    broker.moveClock(1_000);
    reset(7);
    OptionalLong second = previewUndo();
    arriveAndExpire();

    assertRefused(
        BrokerError.STATE_MOVED,
        controls.resets().undo(Access.UNRESTRICTED, BROKER, "g", first, false, false));
    value(controls.resets().undo(Access.UNRESTRICTED, BROKER, "g", second, false, false).join());
    assertEquals(2, committed());
  }

  @Test
  void aResetToAnOffsetThatHasExpiredMovesToTheLogStart() {
    reset(8);
    String token = plan(1);
    arriveAndExpire();

    var applied = value(controls.resets().apply(BROKER, token, false, false).join());

    assertEquals(3, committed());
    assertEquals(OptionalLong.of(3), applied.partitions().getFirst().newOffset());
    assertEquals(5, applied.partitions().getFirst().replayed());
  }

  @Test
  void aPlanIsRenewedAfterACommitButNotForALaterTopic() {
    String shown = plan(6);
    reset(2);
    arriveAndExpire();
    value(
        controls
            .resets()
            .apply(BROKER, value(renew("g", shown).join()).token(), true, false)
            .join());
    assertEquals(6, committed());
    assertRefused(BrokerError.UNKNOWN_PLAN, renew("other", shown));

    value(topics.delete(BROKER, "t", false).join());
    broker.createTopic("t", 1);
    produce(10);
    assertRefused(BrokerError.STATE_MOVED, renew("g", shown));
  }

  private CompletableFuture<Result<OffsetPlan>> renew(String group, String token) {
    return controls
        .resets()
        .plan(Access.UNRESTRICTED, group, List.of(), new ResetTarget.FromPlan(token));
  }

  @Test
  void aQuotaIsChangedOnlyIfItHasTheRatesThatWereShown() {
    var quotas = controls.security().quotas();
    var kim = Optional.of("kim");
    value(
        quotas
            .alter(BROKER, new Quotas.Change(kim, OptionalLong.of(1), OptionalLong.of(2)), false)
            .join());
    var removal = new Quotas.Change(kim, OptionalLong.of(0), OptionalLong.of(0));

    assertRefused(
        BrokerError.STATE_MOVED,
        quotas.alter(BROKER, removal, Optional.of(new Quotas.Rates(1, 0)), false));
    assertEquals(1, quotas.list().size());
    value(quotas.alter(BROKER, removal, Optional.of(new Quotas.Rates(1, 2)), false).join());
    assertEquals(List.of(), quotas.list());
  }

  @Test
  void aGroupsDeletionRequiresTheOffsetsThatWereShown() {
    var all = List.of(new PartitionSelection("t", List.of()));
    List<Function<String, CompletableFuture<? extends Result<?>>>> deletions =
        List.of(
            digest -> controls.deletions().offsets(BROKER, "g", all, digest, false),
            digest -> controls.deletions().group(BROKER, "g", digest, false));
    for (var deletion : deletions) {
      reset(4);
      String outdated = previewDeletion();
      reset(7);
      String current = previewDeletion();
      arriveAndExpire();

      assertRefused(BrokerError.STATE_MOVED, deletion.apply(outdated));
      assertEquals(7, committed());
      assertInstanceOf(Result.Done.class, deletion.apply(current).join());
    }
  }

  @Test
  void aUsersGroupsAreReplacedOnlyIfTheyAreThoseShown() {
    var users = controls.security().users();
    value(users.create(BROKER, "kim", "secret", Set.of("a"), false).join());

    assertRefused(
        BrokerError.STATE_MOVED,
        users.setGroups(BROKER, "kim", Optional.of(Set.of()), Set.of("b"), false));
    value(users.setGroups(BROKER, "kim", Optional.of(Set.of("a")), Set.of("b"), false).join());
    assertEquals(Set.of("b"), users.find("kim").orElseThrow().groups());
  }

  private void produce(int count) {
    try (var producer = broker.producer()) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[1]));
      }
    }
  }

  private void arriveAndExpire() {
    produce(5);
    value(topics.deleteRecords(BROKER, "t", List.of(new LogStart(0, 3)), false).join());
  }

  private CompletableFuture<Result<ChangeOutcome<TopicDescription>>> configure(
      TopicPrecondition shown, String key, String text) {
    return topics.updateConfig(
        BROKER, "t", shown, List.of(SettingChange.set(key, text)), false, false);
  }

  private CompletableFuture<? extends Result<?>> repair(TopicPrecondition shown) {
    return controls.logs().repair(BROKER, "t", shown, 0, RepairAction.SKIP, 5, false);
  }

  private String plan(long offset) {
    var all = List.of(new PartitionSelection("t", List.of()));
    return value(
            controls
                .resets()
                .plan(Access.UNRESTRICTED, "g", all, new ResetTarget.Offset(offset))
                .join())
        .token();
  }

  private void reset(long offset) {
    value(controls.resets().apply(BROKER, plan(offset), false, false).join());
  }

  private OptionalLong previewUndo() {
    return OptionalLong.of(
        value(controls.resets().undo(BROKER, "g", false, true).join()).resetAt().toEpochMilli());
  }

  private String previewDeletion() {
    return value(controls.deletions().group(BROKER, "g", "", true).join()).digest();
  }

  private long committed() {
    return value(controls.deletions().group(BROKER, "g", "", true).join())
        .offsets()
        .getFirst()
        .offset();
  }

  private static void assertRefused(
      BrokerError error, CompletableFuture<? extends Result<?>> change) {
    assertEquals(error, assertInstanceOf(Result.Refused.class, change.join()).refusal().error());
  }
}
