package io.minikafka.it.security;

import static io.minikafka.it.security.ApiProbes.DENIED;
import static io.minikafka.it.security.ApiProbes.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.grpc.reflection.v1.ServerReflectionProto;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.AdminDescriptors;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.protocol.Calls;
import io.minikafka.security.acl.ResourceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks every version of every API against {@code authorization-rules.txt}. An API fails if it has
 * no line there, if the broker has no rule for it, or if the two differ.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public class EveryApiAuthorizationIT {
  @TempDir static Path dir;
  private static SecuredBroker broker;
  private static ApiProbes probes;
  private static final Map<String, String> RULES = new HashMap<>();
  private static final Map<List<List<String>>, String> USERS = new HashMap<>();

  private interface Probe {
    String as(String user) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    broker = new SecuredBroker(dir);
    try (var wire = KafkaWire.login(broker.process.port(), "admin")) {
      wire.call(
          new InitProducerIdRequestData().setTransactionalId(NAME).setTransactionTimeoutMs(1), 0);
    }
    RULES.putAll(readRules());
  }

  /** The rule of each API, by its protocol or service and its name. */
  static Map<String, String> readRules() throws IOException {
    Map<String, String> rules = new HashMap<>();
    for (String line : Files.readAllLines(Path.of("src/test-data/authorization-rules.txt"))) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] sides = line.split(": ", 2);
        String[] apis = sides[0].split(" ", -1);
        Stream.of(apis).skip(1).forEach(api -> rules.put(apis[0] + " " + api, sides[1]));
      }
    }
    return rules;
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Creates the topic, a group with a reset to undo, and a plan to apply. */
  @BeforeEach
  void createResources() {
    var topics = TopicServiceGrpc.newBlockingStub(broker.as("admin"));
    if (topics.list(TopicServiceListRequest.getDefaultInstance()).getTopicsCount() > 0) {
      topics.delete(TopicServiceDeleteRequest.newBuilder().setName(NAME).build());
    }
    String id =
        topics
            .create(
                TopicServiceCreateRequest.newBuilder().setName(NAME).setPartitionCount(1).build())
            .getTopic()
            .getId();
    var groups = GroupServiceGrpc.newBlockingStub(broker.as("admin"));
    var plan =
        GroupServicePlanOffsetResetRequest.newBuilder()
            .setGroup(NAME)
            .addPartitions(TopicPartitions.newBuilder().setTopic(NAME))
            .setOffset(0)
            .build();
    groups.applyOffsetReset(
        GroupServiceApplyOffsetResetRequest.newBuilder()
            .setToken(groups.planOffsetReset(plan).getToken())
            .setForce(true)
            .build());
    probes = new ApiProbes(broker, UUID.fromString(id), groups.planOffsetReset(plan).getToken());
  }

  /** Last, because it leaves a member in the group. */
  @Order(Integer.MAX_VALUE)
  @TestFactory
  Stream<DynamicTest> nativeProtocol() {
    return Calls.ALL.stream()
        .map(call ->
            dynamicTest(
                call.toString(),
                () -> check("native " + call.api(), user -> probes.nativeCall(call, user))));
  }

  @TestFactory
  List<DynamicTest> kafkaProtocol() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    try (var wire = new KafkaWire(broker.process.port())) {
      ApiVersionsResponseData advertised = wire.call(new ApiVersionsRequestData(), 0);
      for (var range : advertised.apiKeys()) {
        ApiKeys api = ApiKeys.forId(range.apiKey());
        for (int v = Math.max(range.minVersion(), api.oldestVersion());
            v <= range.maxVersion();
            v++) {
          short version = (short) v;
          tests.add(
              dynamicTest(
                  api.name + " v" + v,
                  () -> check("kafka " + api.name, user -> probes.kafka(api, version, user))));
        }
      }
    }
    return tests;
  }

  @TestFactory
  Stream<DynamicTest> grpc() {
    // RecordService/Read needs a record.
    var produce = RecordServiceProduceRequest.newBuilder().setTopic(NAME).setPartition(0);
    produce.setRecord(AppendRecord.getDefaultInstance());
    RecordServiceGrpc.newBlockingStub(broker.as("admin")).produce(produce.build());
    return Stream.concat(
            AdminDescriptors.methods().stream(),
            ServerReflectionProto.getDescriptor().getServices().getFirst().getMethods().stream())
        .map(method ->
            dynamicTest(
                method.getFullName(),
                () ->
                    check(
                        method.getService().getName() + " " + method.getName(),
                        user -> probes.grpc(method, user))));
  }

  private void check(String api, Probe probe) throws Exception {
    assertTrue(RULES.containsKey(api), api + " has no line in authorization-rules.txt");
    String rule = RULES.get(api);
    if (rule.equals("handshake")) {
      return;
    }
    assertEquals(ApiProbes.UNAUTHENTICATED, probe.as(Caller.ANONYMOUS), api);
    String withoutAcls = probe.as(user(List.of(), List.of()));
    if (rule.equals("authenticated")) {
      assertEquals(ApiProbes.SERVED, withoutAcls, api);
      return;
    }
    assertTrue(withoutAcls.startsWith(DENIED), api + " is served without ACLs");
    List<String> everything = Stream.of(ResourceType.values()).map(type -> "ALL " + type).toList();
    if (rule.equals("superuser") || rule.equals("audit reader")) {
      assertTrue(probe.as(user(everything, List.of())).startsWith(DENIED), api);
      assertEquals(ApiProbes.SERVED, probe.as("admin"), api);
      return;
    }
    for (String required : rule.split(", ", -1)) {
      List<String> alternatives = List.of(required.split(" \\| "));
      String outcome = probe.as(user(everything, alternatives));
      assertTrue(
          outcome.equals(DENIED) || outcome.equals(DENIED + required.split(" ", -1)[1]),
          "%s without %s: %s".formatted(api, required, outcome));
    }
    for (String sufficient : rule.split(" \\| ", -1)) {
      assertEquals(
          ApiProbes.SERVED,
          probe.as(user(List.of(sufficient.split(", ")), List.of())),
          api + " with " + sufficient);
      if (api.matches("kafka (DeleteTopics|DeleteGroups|OffsetDelete)")) {
        createResources();
      }
    }
  }

  private static String user(List<String> allowed, List<String> denied) {
    return USERS.computeIfAbsent(
        List.of(allowed, denied),
        _ -> {
          String name = "user" + USERS.size();
          broker.createUser(name);
          var request = AclServiceCreateRequest.newBuilder();
          for (String permission : Stream.concat(allowed.stream(), denied.stream()).toList()) {
            String[] words = permission.split(" ", 2);
            request
                .addAclsBuilder()
                .setPrincipal("User:" + name)
                .setHost("127.0.0.1")
                .setOperation(words[0])
                .setResourceType(words[1])
                .setResourceName(words[1].equals("CLUSTER") ? ResourceType.CLUSTER_NAME : NAME)
                .setDeny(denied.contains(permission));
          }
          AclServiceGrpc.newBlockingStub(broker.as("admin")).create(request.build());
          return name;
        });
  }
}
