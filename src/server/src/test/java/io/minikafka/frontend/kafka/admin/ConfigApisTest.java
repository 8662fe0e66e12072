package io.minikafka.frontend.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.frontend.kafka.KafkaWire;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ConfigApisTest extends AdminFixture {
  private static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "1");
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  @Test
  void defaultsAreNotReportedAsOverrides() throws Exception {
    Config config = describe(topic("plain"));
    assertEquals(
        List.of("retention.ms"),
        config.entries().stream()
            .filter(entry -> !entry.isDefault())
            .map(ConfigEntry::name)
            .toList());
    assertEquals(ConfigSource.STATIC_BROKER_CONFIG, config.get("retention.ms").source());
    assertEquals(
        List.of(ConfigType.LIST, ConfigType.INT, ConfigType.LONG, ConfigType.BOOLEAN),
        Stream.of("cleanup.policy", "segment.bytes", "retention.bytes", "preallocate")
            .map(name -> config.get(name).type())
            .toList());
    ConfigEntry partitions = describe(NODE).get("num.partitions");
    assertEquals("2", partitions.value());
    assertTrue(partitions.isReadOnly());
  }

  @Test
  void dynamicDefaultsAreLayeredAndSurviveARestart() throws Exception {
    ConfigResource topic = topic("layers", "retention.ms", "1000");
    assertEquals(Errors.NONE, alter(CLUSTER, OpType.SET, "log.retention.ms", "3000"));
    assertEquals(Errors.NONE, alter(NODE, OpType.SET, "log.retention.ms", "2000"));
    broker.restart();
    assertEquals(
        List.of(
            "retention.ms=1000 DYNAMIC_TOPIC_CONFIG",
            "log.retention.ms=2000 DYNAMIC_BROKER_CONFIG",
            "log.retention.ms=3000 DYNAMIC_DEFAULT_BROKER_CONFIG",
            "log.retention.ms=9000000 STATIC_BROKER_CONFIG",
            "log.retention.ms=-1 DEFAULT_CONFIG"),
        describe(topic).get("retention.ms").synonyms().stream()
            .map(synonym -> synonym.name() + "=" + synonym.value() + " " + synonym.source())
            .toList());
    assertEquals(1, describe(CLUSTER).entries().size());

    alter(topic, OpType.DELETE, "retention.ms", null);
    assertEquals("2000", describe(topic).get("retention.ms").value());
    alter(NODE, OpType.DELETE, "log.retention.ms", null);
    assertEquals("3000", describe(topic).get("retention.ms").value());
    alter(CLUSTER, OpType.DELETE, "log.retention.ms", null);
    assertEquals("9000000", describe(topic).get("retention.ms").value());
  }

  @Test
  void appendsToAndSubtractsFromLists() throws Exception {
    ConfigResource topic = topic("lists");
    assertEquals(Errors.NONE, alter(topic, OpType.APPEND, "cleanup.policy", "compact"));
    assertEquals("delete,compact", describe(topic).get("cleanup.policy").value());
    assertEquals(Errors.NONE, alter(topic, OpType.SUBTRACT, "cleanup.policy", "delete"));
    assertEquals("compact", describe(topic).get("cleanup.policy").value());
    assertEquals(Errors.INVALID_CONFIG, alter(topic, OpType.APPEND, "retention.ms", "1"));
  }

  @Test
  void refusesWithKafkasErrorCodes() throws Exception {
    ConfigResource topic = topic("errors");
    assertEquals(Errors.INVALID_CONFIG, alter(topic, OpType.SET, "unknown", "1"));
    assertEquals(Errors.NONE, alter(topic, OpType.DELETE, "unknown", null));
    assertEquals(Errors.INVALID_REQUEST, alter(topic, OpType.SET, "retention.ms", null));
    assertEquals(Errors.INVALID_REQUEST, alter(NODE, OpType.SET, "log.dirs", "/data"));
    assertEquals(Errors.INVALID_REQUEST, alter(NODE, OpType.SET, "log.retention.ms", "x"));
    var missing = new ConfigResource(ConfigResource.Type.TOPIC, "missing");
    assertEquals(
        Errors.UNKNOWN_TOPIC_OR_PARTITION, error(admin.describeConfigs(List.of(missing)).all()));
  }

  @Test
  void alterConfigsReplacesAllOverrides() throws Exception {
    ConfigResource topic = topic("replace", "segment.ms", "5000");
    var resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(topic.type().id())
            .setResourceName(topic.name());
    resource
        .configs()
        .add(
            new AlterConfigsRequestData.AlterableConfig().setName("retention.bytes").setValue("7"));
    var request = new AlterConfigsRequestData();
    request.resources().add(resource);
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(request, 0);
    }
    assertTrue(describe(topic).get("segment.ms").isDefault());
    assertEquals("7", describe(topic).get("retention.bytes").value());
  }

  @Test
  void configsThatKafkaWouldRefuseAreReadOnlySoThatMirrorMakerSkipsThem() throws Exception {
    ConfigResource topic =
        topic("ours", "flush.policy", "none", "segment.bytes", "1048575", "segment.ms", "5");
    assertEquals(List.of("flush.interval.ms", "flush.policy", "segment.bytes"), readOnly(topic));
    assertEquals(Errors.NONE, alter(topic, OpType.SET, "segment.bytes", "1048576"));
    assertEquals(Errors.NONE, alter(topic, OpType.SET, "flush.policy", "interval"));
    assertEquals(List.of("flush.interval.ms", "flush.policy"), readOnly(topic));
    assertEquals("interval", describe(topic).get("flush.policy").value());
  }

  private List<String> readOnly(ConfigResource resource) throws Exception {
    return describe(resource).entries().stream()
        .filter(ConfigEntry::isReadOnly)
        .map(ConfigEntry::name)
        .sorted()
        .toList();
  }

  @Test
  void repeatingTheDesiredStateWritesAndLogsNothing() throws Exception {
    ConfigResource topic = topic("desired", "retention.ms", "1000", "max.message.bytes", "1GiB");
    assertEquals(Errors.NONE, alter(CLUSTER, OpType.SET, "compression.zstd.level", "5"));
    byte[] catalog = Files.readAllBytes(catalog());
    try (var log = new LogLines("io.minikafka.broker.topics")) {
      assertEquals(Errors.NONE, alter(topic, OpType.SET, "retention.ms", "1s"));
      assertEquals(Errors.NONE, alter(topic, OpType.SET, "max.message.bytes", "1073741824"));
      assertEquals(Errors.NONE, alter(topic, OpType.DELETE, "segment.ms", null));
      assertEquals(Errors.NONE, alter(CLUSTER, OpType.SET, "compression.zstd.level", "5"));
      assertEquals(Errors.NONE, alter(NODE, OpType.DELETE, "log.roll.ms", null));
      for (ConfigEntry entry : describe(NODE).entries()) {
        if (entry.isReadOnly()) {
          assertEquals(
              Errors.NONE, alter(NODE, OpType.SET, entry.name(), entry.value()), entry.name());
        }
      }
      assertEquals(Errors.NONE, alter(CLUSTER, OpType.SET, "delete.topic.enable", " TRUE"));
      assertEquals(Errors.INVALID_REQUEST, alter(NODE, OpType.SET, "num.partitions", "3"));
      assertEquals(List.of(), log.lines());
      assertArrayEquals(catalog, Files.readAllBytes(catalog()));

      assertEquals(Errors.NONE, alter(CLUSTER, OpType.DELETE, "compression.zstd.level", null));
      assertEquals(Errors.NONE, alter(topic, OpType.SET, "retention.ms", "2s"));
      assertEquals(2, log.lines().size());
    }
  }

  private Path catalog() throws Exception {
    return Path.of(describe(NODE).get("log.dirs").value(), "meta", "topics");
  }

  @Test
  void listsResourcesByType() throws Exception {
    ConfigResource topic = topic("listed");
    assertTrue(admin.listConfigResources().all().get().containsAll(List.of(topic, NODE)));
    assertEquals(
        List.of(NODE),
        List.copyOf(
            admin
                .listConfigResources(Set.of(NODE.type()), new ListConfigResourcesOptions())
                .all()
                .get()));
  }

  private ConfigResource topic(String name, String... configs) {
    broker.createTopic(name, 1, configs);
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private Config describe(ConfigResource resource) throws Exception {
    return admin
        .describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
        .all()
        .get()
        .get(resource);
  }

  /** Also checks that validateOnly gives the same result and changes nothing. */
  private Errors alter(ConfigResource resource, OpType operation, String name, String value)
      throws Exception {
    Map<ConfigResource, Collection<AlterConfigOp>> change =
        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation)));
    Config before = describe(resource);
    Errors predicted =
        error(
            admin
                .incrementalAlterConfigs(change, new AlterConfigsOptions().validateOnly(true))
                .all());
    assertEquals(before, describe(resource));
    assertEquals(predicted, error(admin.incrementalAlterConfigs(change).all()));
    return predicted;
  }
}
