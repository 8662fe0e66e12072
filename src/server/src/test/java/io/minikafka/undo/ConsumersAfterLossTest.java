package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.client.Consumer;
import io.minikafka.client.ResetPolicy;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers that run through each event that loses records. */
@Extended
class ConsumersAfterLossTest extends LossRig {
  static Stream<Arguments> table() {
    return Stream.of(Event.values())
        .flatMap(event -> Stream.of(First.values()).map(first -> Arguments.of(event, first)));
  }

  @ParameterizedTest
  @CsvSource({"RESTORE,PRODUCERS", "CUT,CONSUMERS"})
  void noConsumerSkips(Event event, First first) throws Exception {
    consumers.addValidating();
    consumers.addWithoutEpochs();
    runThrough(event, first);
  }

  @Interop
  @ParameterizedTest
  @MethodSource("table")
  void noClientSkipsInAnyEvent(Event event, First first) throws Exception {
    consumers.addPrograms();
    noConsumerSkips(event, first);
  }

  @Slow
  @ParameterizedTest
  @EnumSource
  void epochsAloneProtectValidatingConsumers(Event event) throws Exception {
    broker.restart("storage.offset-gap", "0");
    awaitOwner();
    consumers.addValidating();
    runThrough(event, First.PRODUCERS);
    assertEquals(33, nextOffset());
  }

  @Test
  void aKillDisturbsNobody() throws Exception {
    var member = consumers.addJava("classic", "metadata.recovery.strategy", "none");
    member.subscribe(List.of("t"));
    consumers.addUnvalidating();
    consumers.addNative("native").assign(List.of(new io.minikafka.TopicPartition("t", 0)));
    readAll(kept);
    var membership = member.groupMetadata();

    kill();
    broker.restart();
    List<String> all = concat(kept, produce("t", "new", 3));
    readAll(all);

    member.commitSync();
    assertEquals(membership, member.groupMetadata());
    assertEquals(Set.of(all), Set.copyOf(consumers.seen.values()));
    var seeker = consumers.addUnvalidating();
    seeker.position = 5;
    assertEquals(List.of("new2"), seeker.poll());
  }

  @Test
  void aFetchThatIsParkedDuringATruncationIsFenced() throws Exception {
    produce("t", "lost", 4);
    try (var wire = new KafkaWire(broker.port())) {
      var fetch = TOPIC.fetch(7).setMinBytes(1).setMaxWaitMs(60_000);
      fetch.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(0);
      wire.send(fetch, 11);
      broker.awaitGauge("minikafka.parked.fetches", 1);
      cut();
      assertEquals(Errors.FENCED_LEADER_EPOCH, DataRequests.error(wire.receive()));
    }
  }

  /** Java's consumer keeps its fetch session while the topic is deleted. */
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aFetchSessionThatFindsARestoredTopicIsFenced(int newRecords) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request earlierPoint = as("t", false);
    produce("t", "lost", 4);
    delete("t");
    try (var wire = new KafkaWire(broker.port())) {
      var session = new SessionReader(wire, 7);
      // Opens a session after the epoch has started, and before the topic is published.
      broker.beforeEachFsync(() -> assertDoesNotThrow(session::fetch));
      restore(earlierPoint);
      broker.beforeEachFsync(() -> {});
      produce("t", "new", newRecords);

      assertEquals(Errors.FENCED_LEADER_EPOCH, session.fetch());
    }
  }

  /** The last release would drop its epochs after going back, if it found the file outdated. */
  @Test
  void aStartDeletesTheStopEpochAndKeepsTheTruncation() throws Exception {
    cutAndRestart();
    broker.stop();
    Path meta = data.resolve("meta");
    byte[] truncations = Files.readAllBytes(meta.resolve("truncations"));
    Files.copy(meta.resolve("truncations"), meta.resolve("stop-epoch"));

    broker.restart();

    assertFalse(Files.exists(meta.resolve("stop-epoch")));
    assertArrayEquals(truncations, Files.readAllBytes(meta.resolve("truncations")));
  }

  @Test
  void aNewConsumerMaySeekAndAnOldOneFindsTheTruncationAfterARestart() throws Exception {
    cutAndRestart();
  }

  private void cutAndRestart() throws Exception {
    consumers.addJava("old", "enable.auto.commit", "false").assign(List.of(T0));
    readAll(produce("t", "lost", 4));
    cut();
    List<String> added = produce("t", "new", 6);
    try (var fresh = broker.consumer("auto.offset.reset", "none", "fetch.max.wait.ms", "20")) {
      fresh.assign(List.of(T0));
      fresh.seek(T0, 12);
      await(() -> fresh.poll(POLL).count() == 1);
    }

    broker.restart();
    // A crash after a clean stop must not look like a rollback.
    kill();
    broker.restart();
    readAll(added);
  }

  @Test
  @Slow
  void corruptFilesDoNotPreventAStartOrTheNextEpoch() throws Exception {
    broker.stop();
    Files.writeString(data.resolve("meta/truncations"), "corrupt");
    Files.writeString(data.resolve("meta/boot-id"), "");
    Files.writeString(data.resolve("meta/resume-offsets"), "corrupt");
    broker.restart();
    cutAndRestart();
  }

  @Test
  void aNativeConsumerThatResetsToTheEndReadsARestoredTopic() throws Exception {
    var partition = new io.minikafka.TopicPartition("t", 0);
    Consumer consumer = consumers.addNative("native", ResetPolicy.LATEST);
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    runThrough(Event.REPLACE, First.PRODUCERS);
  }
}
