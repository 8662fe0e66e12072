package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.interop.KafkaNode;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code serve --kafka-env} as a process, where the variables compete with flags. */
@Timeout(120)
class KafkaEnvIT {
  @TempDir Path root;

  @Test
  void variablesApplyBelowFlagsAndOwnVariables() throws Exception {
    int inner = FreePorts.next();
    List<String> environment =
        List.of(
            "env",
            "CLUSTER_ID=from-kafka",
            "KAFKA_NODE_ID=5",
            "MINIKAFKA_NODE_ID=7",
            "KAFKA_LOG_DIRS=" + root.resolve("unused"),
            "KAFKA_LISTENERS=CONTROLLER://:1,SASL_PLAINTEXT://:9092,PLAINTEXT://:" + inner,
            "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:" + inner,
            "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN",
            "KAFKA_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"hunter2\";",
            "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181");
    try (var broker = BrokerProcess.startBy(environment, root.resolve("data"), "--kafka-env");
        Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + inner))) {
      var cluster = admin.describeCluster();
      assertEquals("from-kafka", cluster.clusterId().get());
      Node node = cluster.controller().get();
      assertEquals("7 localhost:" + inner, node.id() + " " + node.host() + ":" + node.port());
      String output = broker.output();
      assertTrue(output.contains("data port " + broker.port()), output);
      assertTrue(output.contains("no meaning here: KAFKA_ZOOKEEPER_CONNECT\n"), output);
      assertTrue(output.contains("runs alone and joins no cluster"), output);
      assertFalse(output.contains("hunter2") || output.contains("Ignoring unknown"), output);
    }
  }

  @Test
  void oneOfThreeBrokersDoesNotStart() {
    List<String> environment =
        List.of(
            "env",
            "KAFKA_BROKER_ID=2",
            "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181",
            "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3",
            "KAFKA_DEFAULT_REPLICATION_FACTOR=3",
            "KAFKA_MIN_INSYNC_REPLICAS=2");
    String message = failedStart(environment);
    assertTrue(message.startsWith("ended with 2") && message.contains("needs 3 brokers"), message);
  }

  private String failedStart(List<String> environment) {
    return assertThrows(
            IOException.class,
            () -> BrokerProcess.startBy(environment, root.resolve("data"), "--kafka-env").close())
        .getMessage();
  }

  @Test
  @Slow
  void shareGroupVariablesApply() throws Exception {
    List<String> environment =
        List.of(
            "env",
            "KAFKA_GROUP_SHARE_DELIVERY_COUNT_LIMIT=10",
            "KAFKA_GROUP_SHARE_RECORD_LOCK_DURATION_MS=60000");
    try (var broker = BrokerProcess.startBy(environment, root.resolve("data"), "--kafka-env")) {
      assertTenAttemptsAndALockOfOneMinute("127.0.0.1:" + broker.port());
    }
  }

  @Test
  @Timeout(400)
  @Interop
  void theSamePropertiesApplyOnKafka() throws Exception {
    Map<String, String> config =
        Map.of(
            "group.share.delivery.count.limit", "10",
            "group.share.record.lock.duration.ms", "60000",
            "offsets.topic.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1");
    try (var kafka = KafkaNode.start(root, config)) {
      assertTenAttemptsAndALockOfOneMinute(kafka.bootstrap());
    }
  }

  private static void assertTenAttemptsAndALockOfOneMinute(String servers) throws Exception {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers));
    try (Admin admin = Admin.create(config);
        var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var reset = new ConfigEntry("share.auto.offset.reset", "earliest");
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                  List.of(new AlterConfigOp(reset, AlterConfigOp.OpType.SET))))
          .all()
          .get();
      producer.send(new ProducerRecord<>("jobs", "failing")).get();
      config.putAll(Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit"));
      try (var worker =
          new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        worker.subscribe(List.of("jobs"));
        for (int attempt = 1; attempt <= 10; attempt++) {
          ConsumerRecord<String, String> job = next(worker);
          assertEquals(Optional.of(60_000), worker.acquisitionLockTimeoutMs());
          assertEquals("failing " + attempt, job.value() + " " + job.deliveryCount().orElseThrow());
          worker.acknowledge(job, AcknowledgeType.RELEASE);
          worker.commitSync();
        }
        producer.send(new ProducerRecord<>("jobs", "next")).get();
        assertEquals("next", next(worker).value());
      }
    }
  }

  private static ConsumerRecord<String, String> next(KafkaShareConsumer<String, String> worker) {
    ConsumerRecords<String, String> records;
    do {
      records = worker.poll(Duration.ofMillis(100));
    } while (records.isEmpty());
    return records.iterator().next();
  }

  @Test
  void aSecuritySettingThatCannotBeHonouredPreventsTheStart() {
    List<String> environment = List.of("env", "KAFKA_AUTHORIZER_CLASS_NAME=org.example.Authorizer");
    String message = failedStart(environment);
    assertTrue(
        message.startsWith("ended with 2") && message.contains("KAFKA_AUTHORIZER_CLASS_NAME"),
        message);
  }
}
