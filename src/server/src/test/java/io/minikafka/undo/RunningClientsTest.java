package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

/**
 * Clients that run through a deletion, the auto-creation and the restore. The successor grows past
 * the restored offset, so a consumer that kept its position would skip records.
 */
@Extended
class RunningClientsTest extends UndoRig {

  private final List<String> seen = new CopyOnWriteArrayList<>();

  @Test
  void aClassicGroupResumesAtItsRestoredOffset() throws Exception {
    checkGroup("classic");
  }

  @Test
  @Slow
  void aConsumerGroupResumesAtItsRestoredOffset() throws Exception {
    checkGroup("consumer");
  }

  @Test
  void fetchesAlsoPauseIfTheTopicIsCreatedDuringTheRestore() throws Exception {
    produce("t", "old", 5);
    delete("t");
    var member = broker.consumer("group.id", "g", "allow.auto.create.topics", "false");
    clients.push(() -> member.close(CloseOptions.timeout(Duration.ZERO)));
    broker.createTopic("other", 1);
    member.subscribe(List.of("t", "other"));
    await(() -> member.poll(POLL).isEmpty() && !member.assignment().isEmpty());
    var creation = new Thread(() -> broker.createTopic("t", 1));
    // The restore opens this file after it has found the name free, and before it publishes.
    broker.noSpaceFor(file -> {
      if (file.endsWith("truncations.tmp") && creation.getState() == Thread.State.NEW) {
        creation.start();
        assertDoesNotThrow(
            () -> await(() -> creation.getState() == Thread.State.WAITING || !creation.isAlive()));
      }
      return false;
    });
    try (var wire = new KafkaWire(broker.port())) {
      restore(UNDELETE);
      FetchResponseData response = wire.call(LossRig.TOPIC.fetch(0), 11);
      assertEquals(5, DataRequests.fetched(response, 0).highWatermark());
      assertEquals(List.of(), DataRequests.records(response, 0));
    }
  }

  private void checkGroup(String protocol) throws Exception {
    produce("t", "old", 5);
    commit("g", 3);
    delete("t");
    Map<String, Object> config =
        broker.clientConfig(
            "group.id",
            "g",
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            "20",
            "fetch.max.wait.ms",
            "20");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    clients.push(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    consumer.subscribe(List.of("t"));
    Runnable poll = () -> consumer.poll(POLL).forEach(one -> seen.add(one.value()));
    awaitSeen(poll, produce("t", "between", 5));
    restore(UNDELETE);
    awaitSeen(poll, concat(List.of("old3", "old4"), produce("t", "new", 5)));
    assertFalse(seen.contains("old2"), seen::toString);
  }

  @Test
  @Slow
  void aShareGroupKeepsItsAcknowledgements() throws Exception {
    List<String> values = produce("t", "old", 3);
    var earliest =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "g"), List.of(earliest)))
        .all()
        .get();
    try (var first = shareConsumer()) {
      awaitSeen(() -> first.poll(POLL).forEach(one -> seen.add(one.value())), values);
      first.commitSync();
    }
    List<String> waiting = produce("t", "waiting", 2);
    delete("t");
    try (var second = shareConsumer()) {
      Runnable poll = () -> second.poll(POLL).forEach(one -> seen.add(one.value()));
      awaitSeen(poll, produce("t", "between", 1));
      seen.clear();
      restore(UNDELETE);
      awaitSeen(poll, waiting);
      assertEquals(waiting, seen);
    }
  }

  private KafkaShareConsumer<String, String> shareConsumer() {
    var consumer =
        new KafkaShareConsumer<>(
            broker.clientConfig("group.id", "g", "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of("t"));
    return consumer;
  }

  @Test
  void aNativeGroupContinuesInBatchesOfAnEarlierLeaderEpoch() throws Exception {
    List<String> values = produce("t", "old", 3);
    try (Consumer first = nativeConsumer()) {
      awaitSeen(() -> poll(first), values);
      first.commitSync();
    }
    values = concat(values, produce("t", "waiting", 2));
    delete("t");
    // Causes a point that has the deletion.
    broker.createTopic("other", 1);
    delete("other");
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), root.resolve("data"));
    CrashedOwner.skipWait(bucket);
    broker.restart("bucket.restore", "true");
    awaitOwner();
    restore(UNDELETE);
    try (Consumer second = nativeConsumer()) {
      awaitSeen(() -> poll(second), values);
    }
    assertEquals(values, seen);
    assertEquals(values, read("t"));
  }

  private Consumer nativeConsumer() {
    Consumer consumer =
        Consumer.open(ConsumerSettings.of(new ServerAddress("127.0.0.1", broker.port())));
    consumer.subscribe(List.of("t"), "g", new RebalanceListener() {});
    return consumer;
  }

  private void poll(Consumer consumer) {
    consumer
        .poll(POLL)
        .forEach(one -> seen.add(UTF_8.decode(one.value().orElseThrow().buffer()).toString()));
  }

  @Test
  @Interop
  void librdkafkaClientsContinue() throws Exception {

    produce("t", "old", 5);
    commit("rdkafka", 3);
    delete("t");
    produce("t", "between", 4);
    Process python = python("undeleted_topic.py");
    Thread.startVirtualThread(() -> python.inputReader().lines().forEach(seen::add));
    roundTrip(python, "first");
    restore(UNDELETE);
    roundTrip(python, "second");
    awaitSeen(() -> {}, List.of("old3", "old4"));
    assertFalse(seen.contains("old2"), seen::toString);

    delete("t");
    restore(UNDELETE);
    roundTrip(python, "third");
    assertEquals(List.of("old0", "old1", "old2", "old3", "old4", "second", "third"), read("t"));
  }

  private void roundTrip(Process python, String value) throws Exception {
    python.outputWriter().append(value).append('\n').flush();
    awaitSeen(() -> {}, List.of(value));
  }

  private void awaitSeen(Runnable poll, List<String> values) throws Exception {
    await(() -> {
      poll.run();
      return seen.containsAll(values);
    });
  }
}
