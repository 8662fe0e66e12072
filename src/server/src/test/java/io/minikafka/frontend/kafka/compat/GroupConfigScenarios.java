package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The configs of a group. */
abstract class GroupConfigScenarios extends Scenarios {
  private static final String SESSION = "consumer.session.timeout.ms";

  private final ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);

  GroupConfigScenarios(Target target) {
    super(target);
  }

  @Test
  void unknownGroupHasTheDefaults() throws Exception {
    Map<String, String> described = new TreeMap<>();
    for (ConfigEntry entry : describe().entries()) {
      // Kafka has no retry delay, rate limit or order.
      if (entry.name().matches("(consumer|share|errors)\\.(?!retry|max|ordered).*")) {
        // Our own defaults differ for these, so the broker's settings select Kafka's.
        assertEquals(
            entry.name().matches("share\\.(auto\\.offset\\.reset|isolation\\.level)")
                ? differs(ConfigSource.DEFAULT_CONFIG, ConfigSource.STATIC_BROKER_CONFIG)
                : ConfigSource.DEFAULT_CONFIG,
            entry.source());
        described.put(entry.name(), entry.type() + " " + entry.value());
      }
    }
    assertEquals(
        new TreeMap<>(
            parse(
                SESSION + "=INT 45000",
                "consumer.heartbeat.interval.ms=INT 5000",
                "consumer.assignment.interval.ms=INT 1000",
                "share.session.timeout.ms=INT 45000",
                "share.heartbeat.interval.ms=INT 5000",
                "share.assignment.interval.ms=INT 1000",
                "share.record.lock.duration.ms=INT 30000",
                "share.delivery.count.limit=INT 5",
                "errors.deadletterqueue.topic.name=STRING ",
                "errors.deadletterqueue.copy.record.enable=BOOLEAN false",
                "share.partition.max.record.locks=INT 2000",
                "share.auto.offset.reset=STRING latest",
                "share.isolation.level=STRING read_uncommitted",
                "share.renew.acknowledge.enable=BOOLEAN true")),
        described);
  }

  @Test
  void configsAreSetAndDeletedWithoutCreatingTheGroup() throws Exception {
    String[] configs = {
      SESSION + "=50000",
      "share.auto.offset.reset=by_duration:PT1H",
      "share.isolation.level=read_committed",
      "share.delivery.count.limit=2",
      "errors.deadletterqueue.topic.name=missing",
      "share.renew.acknowledge.enable=false"
    };
    assertError(Errors.NONE, alterConfigs(resource, true, OpType.SET, configs));
    assertEquals(Map.of(), overrides());
    assertError(Errors.NONE, alter(OpType.SET, configs));
    settles(parse(configs), this::overrides);
    settles(true, this::isListed);
    assertEquals(
        List.of(SESSION + "=50000", "group." + SESSION + "=45000"),
        describe().get(SESSION).synonyms().stream().map(s -> s.name() + "=" + s.value()).toList());
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.describeConsumerGroups(List.of(group)).all());

    assertError(Errors.NONE, alter(OpType.DELETE, "unknown="));
    assertError(Errors.NONE, alter(OpType.DELETE, configs));
    settles(Map.of(), this::overrides);
    settles(false, this::isListed);
  }

  @Test
  void invalidChangeIsRejectedAsAWhole() throws Exception {
    for (String config :
        List.of(
            "unknown=1",
            SESSION + "=0",
            SESSION + "=",
            SESSION + "=soon",
            SESSION + "=99999999999",
            "consumer.heartbeat.interval.ms=45000",
            "share.heartbeat.interval.ms=45000",
            "share.record.lock.duration.ms=999",
            "share.delivery.count.limit=1",
            "errors.deadletterqueue.topic.name=__internal",
            "errors.deadletterqueue.copy.record.enable=maybe",
            "share.auto.offset.reset=none",
            "share.auto.offset.reset=by_duration:-PT1H",
            "share.isolation.level=serializable",
            "share.renew.acknowledge.enable=maybe")) {
      assertError(
          Errors.INVALID_CONFIG, alter(OpType.SET, config, "share.session.timeout.ms=45000"));
    }
    assertError(Errors.INVALID_CONFIG, alter(OpType.APPEND, SESSION + "=50000"));
    assertError(Errors.INVALID_REQUEST, alter(OpType.SET, SESSION + "=50000", SESSION + "=51000"));
    assertEquals(Map.of(), overrides());

    var unnamed = new ConfigResource(ConfigResource.Type.GROUP, "");
    assertError(
        Errors.INVALID_REQUEST, alterConfigs(unnamed, false, OpType.SET, SESSION + "=50000"));
    assertError(Errors.INVALID_REQUEST, admin.describeConfigs(List.of(unnamed)).all());
  }

  @Test
  void replaceDropsOtherConfigs() throws Exception {
    assertError(Errors.NONE, alter(OpType.SET, "share.auto.offset.reset=earliest"));
    var data =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(group);
    data.configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName(SESSION).setValue("50000"));
    var request = new AlterConfigsRequestData();
    request.resources().add(data);
    AlterConfigsResponseData response = wire.call(request, 2);
    assertError(Errors.NONE, response.responses().getFirst().errorCode());
    settles(parse(SESSION + "=50000"), this::overrides);
  }

  @Test
  void changeReachesARunningGroupAndOutlivesIt() throws Exception {
    var join =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("a")
            .setRebalanceTimeoutMs(30_000)
            .setSubscribedTopicNames(List.of(missing))
            .setTopicPartitions(List.of());
    ConsumerGroupHeartbeatResponseData joined = wire.call(join, 1);
    assertEquals(5_000, joined.heartbeatIntervalMs());
    var beat =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("a")
            .setMemberEpoch(joined.memberEpoch());

    assertError(Errors.NONE, alter(OpType.SET, "consumer.heartbeat.interval.ms=7000"));
    settles(
        7_000, () -> wire.<ConsumerGroupHeartbeatResponseData>call(beat, 1).heartbeatIntervalMs());

    wire.call(beat.setMemberEpoch(-1), 1);
    assertError(Errors.NONE, admin.deleteConsumerGroups(List.of(group)).all());
    assertEquals(parse("consumer.heartbeat.interval.ms=7000"), overrides());
  }

  private Config describe() throws Exception {
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    return admin.describeConfigs(List.of(resource), options).all().get().get(resource);
  }

  private Map<String, String> overrides() throws Exception {
    return describe().entries().stream()
        .filter(entry -> entry.source() == ConfigSource.DYNAMIC_GROUP_CONFIG)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  private boolean isListed() throws Exception {
    return admin
        .listConfigResources(Set.of(resource.type()), new ListConfigResourcesOptions())
        .all()
        .get()
        .contains(resource);
  }

  private Future<Void> alter(OpType type, String... configs) {
    return alterConfigs(resource, false, type, configs);
  }
}
