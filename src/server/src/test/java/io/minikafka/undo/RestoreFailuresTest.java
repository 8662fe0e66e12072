package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicPrecondition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class RestoreFailuresTest extends UndoRig {
  @Test
  void aDeletionDuringAnOutageWarnsAndItsRestoreNamesTheLoss() throws Exception {
    List<String> saved = produce("t", "a", 3);
    topics()
        .updateConfig(Caller.BROKER, "t", List.of(SettingChange.set("retention.ms", "1d")), false)
        .join();
    produce("t", "b", 2);
    bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    String warning =
        RefusedException.orThrow(
                topics().delete(Caller.BROKER, "t", TopicPrecondition.NONE, false).join())
            .undoWarning();
    assertTrue(warning.contains("may lack the newest records"), warning);
    assertRefused(UNDELETE, BrokerError.BUCKET_UNAVAILABLE, "");

    bucketIs(MemoryBucket.Fault.NONE);
    broker.restart();
    awaitOwner();
    assertRefused(UNDELETE, BrokerError.DAMAGED_RANGE, "its last 2 offsets");
    restore(ACCEPTING_LOSS);
    assertEquals(saved, read("t"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterTopicWhoseRecordsNeverReachedTheBucketIsALoss(boolean savedWhileEmpty)
      throws Exception {
    List<String> first = produce("t", "a", 3);
    delete("t");
    broker.createTopic("t", 1);
    if (savedWhileEmpty) {
      broker.createTopic("other", 1);
      delete("other");
    }
    produce("t", "b", 5);
    deleteDuringAnOutage();

    assertRefused(UNDELETE, BrokerError.DAMAGED_RANGE, "deleted before its 5 offsets reached");
    var firstPoint = OptionalLong.of(points("t").getLast().timeMs());
    assertEquals(
        List.of(), restore(new Request("t", firstPoint, "copy", false, false, false)).losses());
    restore(ACCEPTING_LOSS);
    assertEquals(first, read("t"));
    assertEquals(5, producer.send(record("t", "c")).get().offset());

    // The restored topic is later than the lost one.
    delete("t");
    assertEquals(List.of(), restore(UNDELETE).losses());
  }

  @Test
  void anEmptySuccessorThatNeverReachedTheBucketIsSkipped() throws Exception {
    List<String> first = produce("t", "a", 3);
    delete("t");
    broker.createTopic("t", 1);
    deleteDuringAnOutage();
    assertEquals(List.of(), restore(UNDELETE).losses());
    assertEquals(first, read("t"));
  }

  @Test
  void anEmptySuccessorDoesNotHideATopicThatNeverReachedTheBucket() throws Exception {
    produce("t", "a", 3);
    deleteDuringAnOutage();
    broker.createTopic("t", 1);
    delete("t");
    assertRefused(UNDELETE, BrokerError.DAMAGED_RANGE, "deleted before its 3 offsets reached");
  }

  private void deleteDuringAnOutage() throws Exception {
    // A producer that knows the topic would create it again when it reconnects.
    producer.close();
    producer = broker.producer("linger.ms", "0");
    bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    delete("t");
    bucketIs(MemoryBucket.Fault.NONE);
    broker.restart();
    awaitOwner();
  }

  @Test
  @Slow
  void aBucketThatHangsDoesNotPreventADeletion() throws Exception {
    produce("t", "a", 1);
    var released = new CompletableFuture<MemoryBucket.Fault>();
    clients.push(() -> released.complete(MemoryBucket.Fault.NONE));
    hook = (_, _) -> released.join();
    delete("t");
    assertEquals(Set.of(), admin.listTopics().names().get());
  }

  @Test
  void missingPartsAreALossThatMustBeAccepted() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    List<String> values = produceRemote("t", "a");
    delete("t");
    bucket.objects().keySet().removeIf(key -> key.startsWith("data/"));
    assertRefused(UNDELETE, BrokerError.DAMAGED_RANGE, "the bucket lacks offsets 0 to ");
    String loss = restore(ACCEPTING_LOSS).losses().getFirst();
    int lastLost = Integer.parseInt(loss.replaceAll(".* to (\\d+) .*", "$1"));
    assertEquals(values.subList(lastLost + 1, values.size()), read("t"));
  }

  @Test
  void aConfirmedRestoreAcceptsNoLossThatItsPreviewLacked() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    produceRemote("t", "a");
    delete("t");
    Request outdated = previewed(ACCEPTING_LOSS);
    bucket.objects().keySet().removeIf(key -> key.startsWith("data/"));
    assertRefused(outdated, BrokerError.STATE_MOVED, "since the preview");

    assertEquals(1, restore(previewed(ACCEPTING_LOSS)).losses().size());
  }

  @Test
  void aConfirmedRestoreSparesATopicThatWasCreatedAfterItsPreview() throws Exception {
    List<String> values = produce("t", "a", 3);
    delete("t");
    Request outdated = previewed(UNDELETE);
    broker.createTopic("t", 1);
    assertRefused(outdated, BrokerError.STATE_MOVED, "since the preview");

    Request current = previewed(UNDELETE);
    List<String> newer = produce("t", "b", 1);
    restore(current);
    assertEquals(values, read("t"));
    assertEquals(newer, read("t-replaced"));
  }

  @Test
  void aConfirmedRestoreReplacesOnlyTheTopicOfItsPreview() throws Exception {
    List<String> values = produce("t", "a", 3);
    delete("t");
    broker.createTopic("copy", 1);
    Request outdated = previewed(as("copy", true));
    delete("copy");
    broker.createTopic("copy", 1);
    assertRefused(outdated, BrokerError.STATE_MOVED, "since the preview");

    Request current = previewed(as("copy", true));
    produce("copy", "b", 1);
    restore(current);
    assertEquals(values, read("copy"));
  }

  private Request previewed(Request r) throws Exception {
    var trial = new Request(r.name(), r.atMs(), r.target(), r.replace(), r.acceptLoss(), true);
    return new Request(
        r.name(),
        r.atMs(),
        r.target(),
        r.replace(),
        r.acceptLoss(),
        false,
        restore(trial).digest());
  }

  @Test
  void aFailedRestoreLeavesNothingAndCanBeRepeated() throws Exception {
    List<String> values = produce("t", "a", 3);
    UUID id = entry("t").id();
    delete("t");
    produce("t", "b", 1);

    broker.fillDiskFor(file -> file.toString().contains(id.toString().substring(0, 13)));
    assertRefused(UNDELETE, BrokerError.DISK_FULL, "does not fit");
    broker.fillDiskFor(_ -> false);
    hook =
        (operation, _) ->
            operation.name().equals("PUT") ? MemoryBucket.Fault.REFUSED : MemoryBucket.Fault.NONE;
    assertRefused(UNDELETE, BrokerError.BUCKET_UNAVAILABLE, "existing topic 't' cannot be saved");

    var released = new CompletableFuture<MemoryBucket.Fault>();
    hook = (_, _) -> released.join();
    var cancelled = begin(UNDELETE);
    assertRefused(UNDELETE, BrokerError.LIMIT_REACHED, "another topic");
    cancelled.close();
    released.complete(MemoryBucket.Fault.NONE);
    assertThrows(RefusedException.class, () -> finish(cancelled));

    assertEquals(2, topicDirectories(root.resolve("data")));
    produce("t", "c", 1);
    restore(UNDELETE);
    assertEquals(values, read("t"));
    assertEquals(List.of("b0", "c0"), read("t-replaced"));
  }

  @Test
  @Slow
  void aCrashAtAnyFsyncLeavesTheOldOrTheNewState() throws Exception {
    List<String> old = produce("t", "a", 5);
    commit("g", 4);
    delete("t");
    List<String> later = produce("t", "b", 2);
    commit("g", 1);
    List<Crash> crashes = new CopyOnWriteArrayList<>();
    broker.beforeEachFsync(() -> crashes.add(copyState()));
    restore(UNDELETE);
    broker.beforeEachFsync(() -> {});
    crashes.add(copyState());

    Set<Boolean> outcomes = new HashSet<>();
    for (Crash crash : crashes) {
      try (var restarted = EmbeddedBroker.start(crash.data(), crash.bucket()::copy);
          var client = restarted.admin()) {
        boolean restored = client.listTopics().names().get().contains("t-replaced");
        outcomes.add(restored);
        assertEquals(later, read(restarted, restored ? "t-replaced" : "t"));
        assertEquals(restored ? old : later, read(restarted, "t"));
        assertEquals(
            restored ? Map.of("t-0", 4L, "t-replaced-0", 1L) : Map.of("t-0", 1L),
            committed(client, "g"));
        await(() -> topicDirectories(crash.data()) == (restored ? 3 : 2));
      }
    }
    assertEquals(2, outcomes.size());
  }
}
