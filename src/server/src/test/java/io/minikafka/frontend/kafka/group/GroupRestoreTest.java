package io.minikafka.frontend.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.file.LogFiles;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored broker has the offsets of the backup, but not its group members. */
@Timeout(120)
class GroupRestoreTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @TempDir Path original;
  @TempDir Path restored;

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void staticKafkaMemberStartsAgainAtItsOffset(String protocol) throws Exception {
    try (var broker = EmbeddedBroker.start(original)) {
      broker.createTopic("t", 1);
      try (var consumer = member(broker, protocol)) {
        consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(0, "kept")));
        backUpAndRestore(broker);
      }
    }
    try (var broker = EmbeddedBroker.start(restored)) {
      assertEquals(0, members(broker));
      try (var consumer = member(broker, protocol)) {
        assertEquals("kept", consumer.committed(Set.of(PARTITION)).get(PARTITION).metadata());
      }
      broker.restart();
      assertEquals(1, members(broker), "a later start keeps the static member");
    }
  }

  @Test
  void configsAreRestoredOnTopOfTheNewBrokersDefaults() throws Exception {
    try (var broker = EmbeddedBroker.start(original)) {
      var set = Map.of("share.delivery.count.limit", "3");
      var configs = broker.controls().groups().configs();
      value(configs.update(Access.UNRESTRICTED, Caller.BROKER, "g", set, Set.of(), false).join());
      backUpAndRestore(broker);
    }
    try (var broker = EmbeddedBroker.start(restored, "kafka.consumer-session-ms", "9000")) {
      var config = value(broker.controls().groups().configs().describe("g").join());
      assertEquals(3, config.shareDeliveryLimit());
      assertEquals(9_000, config.consumerSessionMs());
    }
  }

  /** No Kafka client has connected, so the archive itself has no restored flag. */
  @Test
  void nativeMemberIsRemoved() throws Exception {
    try (var broker = EmbeddedBroker.start(original);
        var consumer =
            Consumer.open(ConsumerSettings.of(new ServerAddress("127.0.0.1", broker.port())))) {
      broker.createTopic("t", 1);
      consumer.subscribe(List.of("t"), "g", RebalanceListener.NONE);
      while (consumer.assignment().isEmpty()) {
        consumer.poll(Duration.ofMillis(20));
      }
      backUpAndRestore(broker);
    }
    try (var broker = EmbeddedBroker.start(restored)) {
      assertEquals(0, members(broker));
      assertFalse(Files.exists(LogFiles.restored(restored)));
    }
  }

  @Test
  void startThatFailsBeforeGroupsAreLoadedKeepsTheFlag() throws Exception {
    try (var broker = EmbeddedBroker.start(original)) {
      broker.stop();
      Files.createDirectories(LogFiles.meta(original));
      Files.createFile(LogFiles.restored(original));
      broker.failToOpen(LogFiles.meta(original).resolve("topics"));
      assertThrows(RuntimeException.class, broker::restart);
    }
    assertTrue(Files.exists(LogFiles.restored(original)));
  }

  private static KafkaConsumer<byte[], byte[]> member(EmbeddedBroker broker, String protocol) {
    var consumer =
        broker.consumer(
            "group.id", "g",
            "group.protocol", protocol,
            "group.instance.id", "static",
            "enable.auto.commit", "false");
    consumer.subscribe(List.of("t"));
    while (consumer.assignment().isEmpty()) {
      consumer.poll(Duration.ofMillis(20));
    }
    return consumer;
  }

  private static int members(EmbeddedBroker broker) throws Exception {
    try (var admin = broker.admin()) {
      return admin.describeConsumerGroups(List.of("g")).all().get().get("g").members().size();
    }
  }

  private void backUpAndRestore(EmbeddedBroker broker) throws IOException {

    new Restore(new LocalDisk(), restored)
        .run(new ByteArrayInputStream(broker.archive()), new ArchiveReader.Listener() {});
  }

  private static <T> T value(Result<T> result) {
    return ((Result.Done<T>) result).value();
  }
}
