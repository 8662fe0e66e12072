package io.minikafka.security;

import static io.minikafka.frontend.kafka.DataRequests.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.ServerException;
import io.minikafka.client.TopicDescription;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.frontend.kafka.SampleRequests;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DataPortAuthorizationTest {
  @TempDir static Path dir;
  private static EmbeddedBroker broker;
  private static DataRequests hidden;

  @BeforeAll
  static void start() throws IOException {
    Path password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            "security.enabled",
            "true",
            "security.admin-password-file",
            password.toString(),
            "kafka.auto-create-topics",
            "true");
    TestAcls.done(
        broker
            .controls()
            .security()
            .users()
            .create(Caller.BROKER, "alice", TestAcls.PASSWORD, false)
            .join());
    hidden = DataRequests.create(broker, "hidden", 1);
    broker.createTopic("orders", 1);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void grant(String... permissions) {
    TestAcls.set(
        broker.controls().security(),
        Stream.of(permissions).map("allow alice "::concat).toArray(String[]::new));
  }

  private static String[] as(String user) {
    return new String[] {
      "group.id",
      "billing",
      "auto.offset.reset",
      "earliest",
      "security.protocol",
      "SASL_PLAINTEXT",
      "sasl.mechanism",
      "PLAIN",
      "sasl.jaas.config",
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=%s password=%s;"
          .formatted(user, TestAcls.PASSWORD)
    };
  }

  private static void assertFails(Class<? extends Exception> type, Future<?> future) {
    assertInstanceOf(type, assertThrows(ExecutionException.class, future::get).getCause());
  }

  @Test
  void kafkaClientsWorkWithTheMinimalAclsUntilTheyAreRevoked() throws Exception {
    grant("write topic orders", "read topic orders", "read group billing");
    var record = new ProducerRecord<byte[], byte[]>("orders", new byte[1]);
    try (var producer = broker.producer(as("alice"));
        var consumer = broker.consumer(as("alice"))) {
      producer.send(record).get();
      consumer.subscribe(List.of("orders"));
      assertEquals(1, consumer.poll(Duration.ofSeconds(60)).count());
      consumer.commitSync();
      grant();
      assertFails(TopicAuthorizationException.class, producer.send(record));
      assertThrows(AuthorizationException.class, consumer::commitSync);
    }
  }

  @Test
  void kafkasAdminClientManagesTheAclsOfGroups() throws Exception {
    grant();
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("Group:pay", "*", AclOperation.READ, AclPermissionType.ALLOW));
    Access member =
        broker
            .controls()
            .security()
            .access(new Caller(1, "t", "", "", UserGroups.ofToken(List.of("pay"))));
    try (var admin = broker.admin(as("admin"))) {
      admin.createAcls(List.of(acl)).all().get();
      assertEquals(List.of(acl), List.copyOf(admin.describeAcls(acl.toFilter()).values().get()));
      assertTrue(member.seesTopic("orders"));
      assertEquals(
          List.of(acl), List.copyOf(admin.deleteAcls(List.of(acl.toFilter())).all().get()));
      assertFalse(member.seesTopic("orders"));
    }
  }

  @Test
  void groupConfigsNeedPermissionsOnTheGroup() throws Exception {
    var jobs = new ConfigResource(ConfigResource.Type.GROUP, "jobs");
    var secret = new ConfigResource(ConfigResource.Type.GROUP, "secret");
    var entry = new ConfigEntry("share.auto.offset.reset", "earliest");
    var set = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
    var denied = GroupAuthorizationException.class;
    try (var alice = broker.admin(as("alice"))) {
      grant("alter-configs group jobs", "alter-configs group secret");
      alice.incrementalAlterConfigs(Map.of(jobs, set, secret, set)).all().get();

      grant(
          "describe-configs group jobs",
          "read group jobs",
          "describe-configs cluster kafka-cluster");
      var described = alice.describeConfigs(List.of(jobs, secret)).values();
      assertEquals("earliest", described.get(jobs).get().get(entry.name()).value());
      assertFails(denied, described.get(secret));
      assertFails(denied, alice.incrementalAlterConfigs(Map.of(jobs, set)).all());
      var listed = alice.listConfigResources(Set.of(jobs.type()), new ListConfigResourcesOptions());
      assertEquals(List.of(jobs), List.copyOf(listed.all().get()));
    }
  }

  @Test
  void consumerGroupsRevealOnlyDescribableTopics() throws Exception {
    grant("read topic orders", "read group regex");
    try (var alice = KafkaWire.login(broker.port(), "alice")) {
      var join =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId("regex")
              .setMemberId("a")
              .setRebalanceTimeoutMs(60_000)
              .setSubscribedTopicRegex(".*")
              .setTopicPartitions(List.of());
      alice.call(join, 1);
      var describe = new ConsumerGroupDescribeRequestData().setGroupIds(List.of("regex"));
      ConsumerGroupDescribeResponseData response = alice.call(describe, 0);
      var assigned = response.groups().getFirst().members().getFirst().assignment();
      assertEquals(
          List.of("orders"), assigned.topicPartitions().stream().map(t -> t.topicName()).toList());
      grant("read group regex");
      response = alice.call(describe, 0);
      assertEquals(
          Errors.TOPIC_AUTHORIZATION_FAILED.code(), response.groups().getFirst().errorCode());
      assertFalse(response.toString().contains("orders"));
    }
  }

  @Test
  void parkedFetchGetsNoRecordsAfterRevocation() throws Exception {
    grant("read topic hidden");
    try (var alice = KafkaWire.login(broker.port(), "alice");
        var admin = KafkaWire.login(broker.port(), "admin")) {
      broker.awaitGauge("minikafka.parked.fetches", 0);
      alice.send(hidden.fetch(0).setMinBytes(1).setMaxWaitMs(60_000), 13);
      broker.awaitGauge("minikafka.parked.fetches", 1);
      grant();
      assertEquals(
          Errors.NONE, error(admin.call(hidden.produce(1, DataRequests.batch("none", "x")), 13)));
      FetchResponseData response = alice.receive();
      assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, error(response));
      assertEquals(List.of(), DataRequests.records(response, 0));
    }
  }

  @Test
  void fetchSessionFollowsRevocationAndANewGrant() throws Exception {
    grant("read topic hidden");
    try (var alice = KafkaWire.login(broker.port(), "alice");
        var admin = KafkaWire.login(broker.port(), "admin")) {
      FetchResponseData end = admin.call(hidden.fetch(0), 13);
      var request = hidden.fetch(DataRequests.fetched(end, 0).highWatermark());
      FetchResponseData response = alice.call(request.setSessionEpoch(0), 13);
      request.setSessionId(response.sessionId()).setTopics(List.of());
      grant();
      // The partition is idle, so the revocation is noticed only by the periodic check.
      do {
        response =
            alice.call(
                request
                    .setSessionEpoch(request.sessionEpoch() + 1)
                    .setMinBytes(1)
                    .setMaxWaitMs(100),
                13);
        assertEquals(0, response.errorCode());
      } while (response.responses().isEmpty());
      assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, error(response));
      grant("read topic hidden");
      assertEquals(
          Errors.NONE, error(alice.call(request.setSessionEpoch(request.sessionEpoch() + 1), 13)));
    }
  }

  @Test
  void errorsDoNotRevealWhetherATopicExists() throws Exception {
    grant("all group *", "all transactional_id *");
    try (var wire = KafkaWire.login(broker.port(), "alice")) {
      for (ApiKeys api :
          List.of(
              ApiKeys.PRODUCE,
              ApiKeys.FETCH,
              ApiKeys.METADATA,
              ApiKeys.LIST_OFFSETS,
              ApiKeys.OFFSET_COMMIT,
              ApiKeys.OFFSET_FETCH,
              ApiKeys.CREATE_TOPICS,
              ApiKeys.DELETE_TOPICS,
              ApiKeys.CREATE_PARTITIONS,
              ApiKeys.DELETE_RECORDS,
              ApiKeys.DESCRIBE_CONFIGS,
              ApiKeys.ALTER_CONFIGS,
              ApiKeys.DESCRIBE_PRODUCERS)) {
        short version = api.oldestVersion();
        Set<String> responses = new HashSet<>();
        for (String name : List.of("hidden", "absent")) {
          responses.add(
              wire.call(new SampleRequests(name, Uuid.ZERO_UUID, 2).of(api, version), version)
                  .toString()
                  .replace(name, ""));
        }
        assertEquals(1, responses.size(), responses::toString);
      }
      assertNull(metadata(wire, new MetadataRequestTopic().setTopicId(hidden.id())).name());
      var idempotent = new InitProducerIdRequestData().setTransactionalId(null);
      assertEquals(
          Errors.CLUSTER_AUTHORIZATION_FAILED.code(),
          wire.<InitProducerIdResponseData>call(idempotent, 4).errorCode());
    }
  }

  private static MetadataResponseData.MetadataResponseTopic metadata(
      KafkaWire wire, MetadataRequestTopic topic) throws IOException {
    MetadataResponseData response =
        wire.call(new MetadataRequestData().setTopics(List.of(topic)), 12);
    return response.topics().iterator().next();
  }

  @Test
  void autoCreationNeedsCreate() throws Exception {
    var topic = new MetadataRequestTopic().setName("auto");
    try (var wire = KafkaWire.login(broker.port(), "alice")) {
      grant("write topic auto");
      assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), metadata(wire, topic).errorCode());
      grant("write topic auto", "create topic auto");
      assertEquals(0, metadata(wire, topic).errorCode());
    }
  }

  @Test
  void listingsShowOnlyWhatTheCallerMaySee() throws Exception {
    grant("read topic orders", "describe group audit", "describe cluster *", "create topic new");
    var orders = new TopicPartition("orders", 0);
    try (var admin = broker.admin(as("admin"));
        var alice = broker.admin(as("alice"))) {
      var offset = new OffsetAndMetadata(0);
      admin
          .alterConsumerGroupOffsets(
              "audit", Map.of(orders, offset, new TopicPartition("hidden", 0), offset))
          .all()
          .get();
      assertEquals(Set.of("orders"), alice.listTopics().names().get());
      assertEquals(
          Set.of(orders),
          alice.listConsumerGroupOffsets("audit").partitionsToOffsetAndMetadata().get().keySet());
      int node = alice.describeCluster().controller().get().id();
      assertEquals(
          Set.of(orders),
          alice
              .describeLogDirs(List.of(node))
              .allDescriptions()
              .get()
              .get(node)
              .values()
              .iterator()
              .next()
              .replicaInfos()
              .keySet());
      assertEquals(
          Set.of(AclOperation.READ, AclOperation.DESCRIBE),
          alice
              .describeTopics(
                  List.of("orders"), new DescribeTopicsOptions().includeAuthorizedOperations(true))
              .allTopicNames()
              .get()
              .get("orders")
              .authorizedOperations());
      assertFails(
          ClusterAuthorizationException.class,
          alice.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.BROKER, ""))).all());
      var created = alice.createTopics(List.of(new NewTopic("new", 1, (short) 1)));
      created.all().get();
      assertFails(TopicAuthorizationException.class, created.config("new"));
    }
    try (var alice =
        Admin.open(
            ClientSettings.builder(ServerAddress.parse(broker.address()))
                .credentials(Credentials.of("alice", TestAcls.PASSWORD))
                .build())) {
      assertEquals(List.of("orders"), alice.topics().stream().map(TopicDescription::name).toList());
      assertEquals(
          ErrorCode.FORBIDDEN,
          assertThrows(ServerException.class, () -> alice.topic("absent")).error());
    }
  }

  private static AclBinding binding(String principal, String name, PatternType pattern) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, name, pattern),
        new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
  }

  @Test
  void kafkaAdminManagesAclsAcrossARestart() throws Exception {
    grant();
    var prefix = binding("User:a", "ord", PatternType.PREFIXED);
    var other = binding("User:a", "other", PatternType.LITERAL);
    var invalid = binding("a", "t", PatternType.LITERAL);
    try (var admin = broker.admin(as("admin"))) {
      var results = admin.createAcls(List.of(prefix, invalid, other)).values();
      assertFails(InvalidRequestException.class, results.get(invalid));
      results.get(prefix).get();
    }
    broker.restart("security.enabled", "false", "security.admin-password-file", "");
    try (var admin = broker.admin()) {
      assertFails(SecurityDisabledException.class, admin.createAcls(List.of(other)).all());
      assertFails(
          SecurityDisabledException.class, admin.describeAcls(AclBindingFilter.ANY).values());
      assertFails(
          SecurityDisabledException.class, admin.deleteAcls(List.of(AclBindingFilter.ANY)).all());
    }
    broker.restart(
        "security.enabled",
        "true",
        "security.admin-password-file",
        dir.resolve("password").toString());
    try (var admin = broker.admin(as("admin"))) {
      var matching =
          new AclBindingFilter(
              new ResourcePatternFilter(ResourceType.TOPIC, "orders", PatternType.MATCH),
              AccessControlEntryFilter.ANY);
      assertEquals(List.of(prefix), List.copyOf(admin.deleteAcls(List.of(matching)).all().get()));
      assertEquals(
          List.of(other), List.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
    }
  }

  @Test
  void aDepartureIsStillAuthorizedAfterADisconnect() throws Exception {
    var empty = DataRequests.create(broker, "quiet", 1);
    grant("read topic quiet");
    var beat = new ConsumerGroupHeartbeatRequestData().setGroupId("leavers").setMemberId("m");
    beat.setRebalanceTimeoutMs(1000).setSubscribedTopicNames(List.of("quiet"));
    try (var member = KafkaWire.login(broker.port(), "admin")) {
      member.call(beat.setTopicPartitions(List.of()), 1);
    }
    for (String user : List.of("alice", "admin")) {
      try (var wire = KafkaWire.login(broker.port(), user)) {
        wire.send(empty.fetch(0).setMinBytes(1).setMaxWaitMs(60_000), 18);
        wire.send(beat.setMemberEpoch(-1), 1);
      }
      var controls = broker.controls();
      Poll.await(
          () -> TestAcls.done(controls.broker().connections(1, 0).join()).connections().isEmpty());
      var members = controls.groups().describe("leavers").join().map(one -> one.members().size());
      assertEquals(user.equals("alice"), members.equals(new Result.Done<>(1)), user);
    }
  }

  @Test
  void deletingATopicByNameAlsoNeedsDescribe() throws Exception {
    Uuid id = DataRequests.create(broker, "by-id", 1).id();
    broker.createTopic("by-name", 1);
    Security security = broker.controls().security();
    String deny = "deny alice describe topic by-...";
    TestAcls.set(security, "allow alice all topic *", deny);
    try (var alice = broker.admin(as("alice"))) {
      for (String name : List.of("by-name", "by-absent")) {
        assertFails(TopicAuthorizationException.class, alice.deleteTopics(List.of(name)).all());
      }
      // Kafka makes the same two exceptions.
      alice.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all().get();
      TestAcls.set(security, "allow alice delete cluster *", deny);
      alice.deleteTopics(List.of("by-name")).all().get();
    }
  }
}
