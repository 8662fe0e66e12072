package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.kafkabatch.KafkaBatch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

abstract class ConfigScenarios extends Scenarios {
  private final ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);

  ConfigScenarios(Target target) {
    super(target);
  }

  @Test
  void onlyExplicitConfigsAreOverrides() throws Exception {
    createTopic(1, "cleanup.policy=delete", "retention.ms=123456");
    assertEquals(parse("cleanup.policy=delete", "retention.ms=123456"), overrides());
    Config config = describe(resource);
    assertEquals(ConfigSource.DEFAULT_CONFIG, config.get("retention.bytes").source());
    assertEquals(ConfigType.LONG, config.get("retention.ms").type());
    assertEquals(
        List.of(ConfigSource.DYNAMIC_TOPIC_CONFIG, ConfigSource.DEFAULT_CONFIG),
        config.get("cleanup.policy").synonyms().stream().map(s -> s.source()).toList());
  }

  @Test
  void defaultsAreDescribed() throws Exception {
    createTopic(1);
    var expected =
        parse(
            "cleanup.policy=delete",
            "compression.type=producer",
            "delete.retention.ms=86400000",
            "max.compaction.lag.ms=" + Long.MAX_VALUE,
            "message.timestamp.type=CreateTime",
            "message.timestamp.before.max.ms=" + Long.MAX_VALUE,
            "min.cleanable.dirty.ratio=0.5",
            "min.compaction.lag.ms=0",
            "min.insync.replicas=1",
            "retention.bytes=-1",
            "segment.ms=604800000",
            "message.timestamp.after.max.ms=3600000",
            "retention.ms=" + differs(604_800_000, -1),
            "segment.bytes=" + differs(1 << 30, 64 << 20),
            "max.message.bytes=" + differs(1_048_588, KafkaBatch.MAX_BYTES));
    Config config = describe(resource);
    assertAll(
        expected.keySet().stream()
            .map(name -> () -> assertEquals(expected.get(name), config.get(name).value(), name)));
    assertEquals(Map.of(), overrides());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "retention.ms=0",
        "retention.ms=9223372036854775807",
        "retention.bytes=0",
        "cleanup.policy=compact,delete",
        "cleanup.policy=delete,compact",
        "delete.retention.ms=0",
        "min.cleanable.dirty.ratio=0.01",
        "min.insync.replicas=1",
        "segment.bytes=52428800",
        "segment.index.bytes=52428800",
        "compression.type=producer",
        "unclean.leader.election.enable=true",
        "cleanup.policy=",
        "segment.bytes=2147483647",
        "index.interval.bytes=0",
        "index.interval.bytes=2147483647",
        "retention.bytes=-9223372036854775808",
        "max.message.bytes=0",
        "max.decompressed.message.bytes=1",
        "compression.gzip.level=-1",
        "compression.lz4.level=17",
        "compression.zstd.level=-131072",
        "local.retention.ms=3600000",
        "local.retention.bytes=-1",
        "remote.copy.lag.ms=-1",
        "remote.copy.lag.bytes=1",
        "remote.log.copy.disable=true",
        "remote.log.delete.on.disable=true",
        "errors.deadletterqueue.group.enable=true",
        "internal.segment.bytes=100"
      })
  void configIsDescribedAsSet(String config) throws Exception {
    createTopic(1, config);
    assertEquals(parse(config), overrides());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no.such.config=1",
        "compression.zstd.levl=1",
        "compression.zstd.level=23",
        "compression.gzip.level=0",
        "max.message.bytes=2147483648",
        "max.message.bytes=-1",
        "local.retention.ms=-3",
        "cleanup.policy=compact,",
        "cleanup.policy=,",
        "retention.ms=soon",
        "retention.ms=-2",
        "cleanup.policy=shred",
        "segment.bytes=1",
        "min.cleanable.dirty.ratio=2",
        "min.insync.replicas=0",
        "compression.type=zip",
        "message.timestamp.type=Now",
        "min.compaction.lag.ms=10 max.compaction.lag.ms=5"
      })
  void invalidConfigIsRejectedEverywhere(String invalid) throws Exception {
    createTopic(1);
    String[] configs = ("retention.bytes=5000000 " + invalid).split(" ", -1);
    var other = new NewTopic(missing, 1, (short) 1).configs(parse(configs));
    for (boolean validateOnly : List.of(true, false)) {
      assertError(
          Errors.INVALID_CONFIG,
          admin
              .createTopics(List.of(other), new CreateTopicsOptions().validateOnly(validateOnly))
              .all());
      assertError(Errors.INVALID_CONFIG, alter(validateOnly, OpType.SET, configs));
      assertError(Errors.INVALID_CONFIG, replace(validateOnly, configs));
    }
    assertEquals(Map.of(), overrides());
  }

  @Test
  void otherSpellingsAreNormalized() throws Exception {
    createTopic(
        1,
        "cleanup.policy=compact  ,  compact",
        "retention.ms=+5",
        "min.cleanable.dirty.ratio=.5d");
    assertEquals(
        parse("cleanup.policy=compact", "retention.ms=5", "min.cleanable.dirty.ratio=0.5"),
        overrides());
  }

  @Test
  void largeMessageLimitIsAccepted() throws Exception {
    createTopic(1, "max.message.bytes=2147483647", "cleanup.policy=compact");
    assertEquals(
        parse(
            "cleanup.policy=compact",
            "max.message.bytes=" + differs(Integer.MAX_VALUE, KafkaBatch.MAX_BYTES)),
        overrides());
  }

  @Test
  void emptyCleanupPolicyAllowsKeylessRecordsAndDeleteRecords() throws Exception {
    createTopic(1, "cleanup.policy=");
    append(Batches.of("a"));
    assertEquals(1, deleteRecords(1).get());
  }

  /** MirrorMaker copies every config that is not read-only, and the target must know them all. */
  @Test
  void writableConfigsAreThoseOfKafka() throws Exception {
    createTopic(1);
    assertEquals(
        """
        cleanup.policy compression.gzip.level compression.lz4.level compression.type \
        compression.zstd.level delete.retention.ms errors.deadletterqueue.group.enable \
        file.delete.delay.ms flush.messages flush.ms follower.replication.throttled.replicas \
        index.interval.bytes leader.replication.throttled.replicas local.retention.bytes \
        local.retention.ms max.compaction.lag.ms max.decompressed.message.bytes max.message.bytes \
        message.timestamp.after.max.ms message.timestamp.before.max.ms message.timestamp.type \
        min.cleanable.dirty.ratio min.compaction.lag.ms min.insync.replicas preallocate \
        remote.copy.lag.bytes remote.copy.lag.ms remote.log.copy.disable \
        remote.log.delete.on.disable remote.storage.enable retention.bytes retention.ms \
        segment.bytes segment.index.bytes segment.jitter.ms segment.ms \
        unclean.leader.election.enable\
        """,
        describe(resource).entries().stream()
            .filter(entry -> !entry.isReadOnly())
            .map(ConfigEntry::name)
            .sorted()
            .collect(Collectors.joining(" ")));
  }

  @Test
  void incrementalChangesKeepOtherOverrides() throws Exception {
    createTopic(1, "retention.ms=123456");
    alter(true, OpType.SET, "retention.bytes=5000000").get();
    alter(false, OpType.APPEND, "cleanup.policy=compact").get();
    settles(parse("retention.ms=123456", "cleanup.policy=delete,compact"), this::overrides);
    alter(false, OpType.SUBTRACT, "cleanup.policy=delete").get();
    alter(false, OpType.DELETE, "retention.ms=", "segment.ms=").get();
    settles(parse("cleanup.policy=compact"), this::overrides);
  }

  @Test
  void invalidOperationsAreRejected() throws Exception {
    createTopic(1);
    assertError(Errors.INVALID_CONFIG, alter(false, OpType.APPEND, "retention.ms=1"));
    assertError(
        Errors.INVALID_REQUEST, alter(false, OpType.SET, "retention.ms=1", "retention.ms=2"));
    var nullValue = new AlterConfigOp(new ConfigEntry("retention.ms", null), OpType.SET);
    assertError(
        Errors.INVALID_REQUEST,
        admin.incrementalAlterConfigs(Map.of(resource, List.of(nullValue))).all());
  }

  @Test
  void replaceDropsOtherOverridesAndTakesEffect() throws Exception {
    createTopic(1, "retention.ms=123456");
    assertError(Errors.NONE, replace(true, "max.message.bytes=2000"));
    assertEquals(parse("retention.ms=123456"), overrides());
    assertError(Errors.NONE, replace(false, "max.message.bytes=2000"));
    settles(parse("max.message.bytes=2000"), this::overrides);
    settles(
        Errors.MESSAGE_TOO_LARGE,
        () -> Errors.forCode(produce(Batches.of("x".repeat(3000))).errorCode()));
  }

  @Test
  void unknownTopicIsReported() throws Exception {
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, admin.describeConfigs(List.of(resource)).all());
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, alter(true, OpType.SET, "retention.ms=1"));
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, replace(true, "retention.ms=1"));
  }

  @Test
  void brokerConfigsUseKafkaNames() throws Exception {
    Config config = describe(new ConfigResource(ConfigResource.Type.BROKER, "" + NODE_ID));
    assertEquals("" + Target.DEFAULT_PARTITIONS, config.get("num.partitions").value());
    assertEquals(ConfigSource.STATIC_BROKER_CONFIG, config.get("num.partitions").source());
    parse(
            "auto.create.topics.enable=true",
            "delete.topic.enable=true",
            "default.replication.factor=1",
            "log.cleanup.policy=delete")
        .forEach((name, value) -> {
          assertEquals(value, config.get(name).value(), name);
          assertTrue(config.get(name).isDefault(), name);
        });
  }

  @Test
  void remoteStorageNeedsABucket() throws Exception {
    if (broker.hasBucket()) {
      createTopic(1);
      assertError(Errors.NONE, alter(false, OpType.SET, "remote.storage.enable=true"));
    } else {
      invalidConfigIsRejectedEverywhere("remote.storage.enable=true");
    }
  }

  @Test
  void fixedBrokerConfigsDescribeTheFeatures() throws Exception {
    Config config = describe(new ConfigResource(ConfigResource.Type.BROKER, "" + NODE_ID));
    var expected =
        parse(
            "group.consumer.migration.policy=bidirectional",
            "group.coordinator.rebalance.protocols=classic,consumer" + differs(",streams", ""),
            "group.consumer.assignors=uniform,range",
            "group.share.assignors=simple",
            "group.share.delivery.count.limit=5",
            "group.share.record.lock.duration.ms=30000",
            "group.share.partition.max.record.locks=2000",
            "group.share.session.timeout.ms=45000",
            "group.share.heartbeat.interval.ms=5000",
            "group.consumer.heartbeat.interval.ms=5000",
            "log.cleaner.enable=true",
            "remote.log.storage.system.enable=" + broker.hasBucket(),
            "transaction.two.phase.commit.enable=false");
    assertAll(
        expected.keySet().stream()
            .map(name -> () -> assertEquals(expected.get(name), config.get(name).value(), name)));
  }

  private Config describe(ConfigResource which) throws Exception {
    return admin
        .describeConfigs(List.of(which), new DescribeConfigsOptions().includeSynonyms(true))
        .all()
        .get()
        .get(which);
  }

  private Map<String, String> overrides() throws Exception {
    return describe(resource).entries().stream()
        .filter(e -> e.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  private Future<Void> alter(boolean validateOnly, OpType type, String... configs) {
    return alterConfigs(resource, validateOnly, type, configs);
  }

  private short replace(boolean validateOnly, String... configs) throws IOException {
    var data =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(topic);
    parse(configs)
        .forEach((name, value) ->
            data.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value)));
    var request = new AlterConfigsRequestData().setValidateOnly(validateOnly);
    request.resources().add(data);
    return wire.<AlterConfigsResponseData>call(request, 2).responses().getFirst().errorCode();
  }
}
