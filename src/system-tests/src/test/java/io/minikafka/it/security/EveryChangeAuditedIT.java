package io.minikafka.it.security;

import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.minikafka.admin.v1.AuditEvent;
import io.minikafka.admin.v1.AuditServiceGrpc;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.cli.security.AuditText;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.ServerAddress;
import io.minikafka.console.Visitor;
import io.minikafka.frontend.grpc.AdminDescriptors;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.registry.rest.RestApi;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes every change of every protocol, and expects its audit event. An API in {@code
 * authorization-rules.txt}, or a route of the registry, fails until it is called here or listed as
 * one that changes nothing. At the end, the broker is killed and must still have every event.
 */
@Timeout(300)
public class EveryChangeAuditedIT {
  private static final String CONTENT = "card-4111";

  /** What only reads, and what producers and the members of groups do. */
  private static final Pattern NO_EVENT =
      Pattern.compile(
          String.join(
              "|",
              "\\w+ (List|Describe|Watch|Verify|Encode|Plan|Explain|ServerReflection)\\w*",
              "LogService Flush",
              "rest (GET .*|POST subjects/\\*|POST compatibility/.*)",
              "native (HELLO|AUTHENTICATE|METADATA|LIST_OFFSETS|PRODUCE|INIT_PRODUCER|FETCH)",
              "native (INFER_KEY_HASH|OFFSET_FETCH|JOIN_GROUP|HEARTBEAT|LEAVE_GROUP)",
              "kafka (ApiVersions|SaslHandshake|SaslAuthenticate|FindCoordinator|Produce|Fetch)",
              // It accepts only the assignment that a partition already has.
              "kafka AlterPartitionReassignments",
              "kafka (AddPartitionsToTxn|AddOffsetsToTxn|EndTxn)",
              "kafka (OffsetForLeaderEpoch|OffsetFetch|JoinGroup|SyncGroup|Heartbeat)",
              "kafka ((Consumer|Share)Group(Heartbeat|Describe)|ShareFetch|ShareAcknowledge)"));

  /**
   * These need a bucket, old data or running clients. {@code EngineAuditTest} and {@code
   * ClientRequestsAuditTest} check their events.
   */
  private static final List<String> IN_ENGINE_TEST =
      List.of(
          "TopicService Restore",
          "BucketService Claim",
          "BucketService EraseHistory",
          "BucketService AcceptLoss",
          "BrokerService FinalizeUpgrade",
          "kafka InitProducerId",
          "kafka TxnOffsetCommit",
          "kafka LeaveGroup");

  @TempDir Path dir;
  private SecuredBroker broker;
  private final Set<String> called = new TreeSet<>(IN_ENGINE_TEST);

  private final List<String> mismatches = new ArrayList<>();

  private interface Call {
    void run() throws Exception;
  }

  @Test
  void everyChangeHasAnEventThatSurvivesAKill() throws Exception {
    try (var started =
        new SecuredBroker(
            dir, "-Dminikafka.audit.enabled=true", "-Dminikafka.kafka.auto-create-topics=true")) {
      broker = started;
      topicsAndRecords();
      schedules();
      groups();
      security();
      schemas();
      kafka();
      nativeProtocol();
      console();
      assertEquals(List.of(), mismatches);
      assertEquals(Set.of(), forgotten());

      List<AuditEvent> acknowledged = events();
      assertFalse(acknowledged.toString().matches("(?s).*(%s|s3cr3t).*".formatted(CONTENT)));
      send("TopicService Create", "name:'last' partition_count:1");
      broker.killAndRestart();
      List<AuditEvent> found = new ArrayList<>(events());
      assertTrue(found.containsAll(acknowledged));
      found.removeAll(acknowledged);
      assertEquals(
          List.of("topic.create", "audit.gap", "audit.start"),
          found.reversed().stream().map(AuditEvent::getAction).toList());
    }
  }

  private void schedules() throws Exception {
    send(
        "TopicService Create",
        "name:'later' partition_count:1 settings{key:'schedule.target.topic' value:'t'}");
    grpc("ScheduleService Pause", "topic:'later'", "schedule.pause later ok");
    long tomorrow = System.currentTimeMillis() / 1000 + 86_400;
    send(
        "RecordService Produce",
        "topic:'later' record{key:'%1$s' value:'%1$s' timestamp{seconds:%2$d}}"
            .formatted(CONTENT, tomorrow));
    String job = "topic:'later' selection{keys:'%s'}".formatted(CONTENT);
    grpc("ScheduleService RunJobs", job, "schedule.run later ok jobs: 1");
    grpc("ScheduleService CancelJobs", job, "schedule.cancel later ok jobs: 1");
    grpc(
        "ScheduleService SendJobs",
        "topic:'later' jobs{key:'%1$s' value:'%1$s'} recurrence{cron:'0 0 29 2 *'}"
            .formatted(CONTENT),
        "records.append later ok records: 1");
    grpc("ScheduleService Resume", "topic:'later'", "schedule.resume later ok");
  }

  private void topicsAndRecords() throws Exception {
    grpc(
        "TopicService Create", "name:'t' partition_count:1", "topic.create t ok partitions: - → 1");
    grpc(
        "TopicService UpdateConfig",
        "name:'t' set{key:'retention.ms' value:'900000'}",
        "topic.configure t ok retention.ms: - → 900000");
    grpc(
        "TopicService AddPartitions",
        "name:'t' partition_count:2",
        "topic.add-partitions t ok partitions: 1 → 2");
    String record = "{key:'%1$s' value:'%1$s'}".formatted(CONTENT);
    grpc(
        "LogService Append",
        "topic:'t' partition:0 records" + record,
        "records.append t ok records: 1");
    grpc(
        "RecordService Produce",
        "topic:'t' partition:0 record" + record,
        "records.append t ok records: 1");
    grpc(
        "RecordService Produce",
        "topic:'t' partition:0 resend{topic:'t'}",
        "records.resend t ok source: t, partition: 0, offset: 0");
    grpc(
        "RecordService Search",
        "topic:'t' filter:'key == \"%s\"'".formatted(CONTENT),
        "records.search t ok conditions: filter, export: true");
    expect(
        "RecordService Resend",
        () -> send("RecordService Resend", "topic:'t' partition:0 search{topic:'t' max_records:2}"),
        "records.search t ok",
        "records.resend t ok source: t, records: 2");
    grpc("RecordService Read", "topic:'t' offset:1", "records.read t ok partition: 0, offset: 1");
    grpc("LogService Tail", "topic:'t' newest:1", "records.tail t ok partition: 0");
    grpc("BackupService Create", "", "backup.create ok");
    grpc(
        "TopicService DeleteRecords",
        "name:'t' targets{before_offset:1}",
        "topic.delete-records t ok t-0: 0 → 1");
    send("TopicService Create", "name:'gone' partition_count:3");
    grpc("TopicService Delete", "name:'gone'", "topic.delete gone ok partitions: 3 → -");
    refused("TopicService Create", "name:'t' partition_count:1", "topic.create t topic-exists");
    // These succeed only on corrupt data, as in EngineAuditTest, or in a cluster.
    refused(
        "LogService RepairPartition",
        "topic:'t' offset:1 action:REPAIR_ACTION_SKIP",
        "topic.repair t not-damaged");
    refused(
        "ClusterService Decommission",
        "address:'127.0.0.1'",
        "cluster.decommission 127.0.0.1 not-possible");
    refused("ClusterService Delete", "cluster_id:'old'", "cluster.delete old not-possible");
    grpc("BrokerService ResumeRetention", "", "broker.resume-retention ok");
  }

  private void groups() throws Exception {
    reset(2, "t-0: - → 2");
    reset(3, "t-0: 2 → 3");
    grpc("GroupService UndoOffsetReset", "group:'g'", "group.undo-reset g ok t-0: 3 → 2");
    grpc(
        "GroupService UpdateConfig",
        "group:'g' set{key:'share.delivery.count.limit' value:'3'}",
        "group.configure g ok share.delivery.count.limit: - → 3");
    // Its success is in DeadLetterQueuesTest.
    refused("GroupService RedriveDeadLetters", "group:'g'", "group.redrive g unknown-group");
    grpc(
        "GroupService DeleteOffsets",
        "group:'g' partitions{topic:'t'}",
        "group.delete-offsets g ok t-0: 2 → -");
    reset(4, "t-0: - → 4");
    grpc("GroupService Delete", "group:'g'", "group.delete g ok t-0: 4 → -");
    grpc(
        "GroupService StartQueue",
        "group:'declared' topic:'t' start:QUEUE_START_EARLIEST",
        "group.reset declared ok t-0: - → 1, t-1: - → 0");
    grpc("QueueService Pause", "group:'declared'", "group.pause declared ok");
    grpc("QueueService Resume", "group:'declared'", "group.resume declared ok");
    grpc("QueueService ListJobs", "group:'declared'", "records.search t ok group: declared");
    grpc("QueueService Purge", "group:'declared'", "group.purge declared ok jobs: 4, running: 0");
  }

  private void reset(int offset, String change) throws Exception {
    var plan =
        send(
            "GroupService PlanOffsetReset",
            "group:'g' partitions{topic:'t' partitions:0} offset:" + offset);
    Object token = plan.getField(plan.getDescriptorForType().findFieldByName("token"));
    grpc(
        "GroupService ApplyOffsetReset",
        "token:'%s'".formatted(token),
        "group.reset g ok " + change);
  }

  private void security() throws Exception {
    String both = "SCRAM-SHA-256,SCRAM-SHA-512";
    grpc(
        "UserService Create",
        "name:'bob' password:'s3cr3t-1'",
        "user.create bob ok mechanisms: - → " + both);
    grpc("UserService SetPassword", "name:'bob' password:'s3cr3t-2'", "user.set-password bob ok");
    grpc(
        "UserService SetGroups",
        "name:'bob' groups:'ops'",
        "user.set-groups bob ok groups: - → ops");
    grpc(
        "UserService Delete",
        "name:'bob'",
        "user.delete bob ok groups: ops → -, mechanisms: " + both + " → -");
    String acl =
        "acls{principal:'User:bob' host:'*' operation:'READ' resource_type:'TOPIC' resource_name:'t'}";
    grpc(
        "AclService Create",
        acl,
        "acl.create User:bob ok acl: - → allow 'User:bob' from * to READ topic 't'");
    grpc(
        "AclService Delete",
        acl,
        "acl.delete User:bob ok acl: allow 'User:bob' from * to READ topic 't' → -");
    grpc(
        "QuotaService Set",
        "user:'bob' fetch_bytes_per_second:1000",
        "quota.set bob ok fetch: 0 → 1000");
  }

  private void schemas() throws Exception {
    grpc(
        "SchemaService Register",
        "subject:'s' schema{type:'AVRO' text:'\"int\"'}",
        "schema.register s ok id: - → 1, version: - → 1");
    grpc(
        "SchemaService UpdateConfig",
        "subject:'s' set{compatibility:'NONE'}",
        "schema.configure s ok compatibility: - → NONE");
    String basic =
        Base64.getEncoder().encodeToString(("admin:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
    var http =
        RegistryHttp.at("127.0.0.1:" + broker.process.httpPort())
            .with("Authorization", "Basic " + basic);
    expect(
        "rest POST subjects/*/versions",
        () -> http.register("s", "\"string\"").ok(),
        "schema.register s ok id: - → 2, version: - → 2");
    expect("rest POST subjects/*/versions", () -> http.register("s", "\"string\"").ok());
    for (String subject : List.of("", "s")) {
      String[][] calls = {
        {"PUT", "config", "{\"normalize\":true}", "normalize: - → true"},
        {
          "DELETE",
          "config",
          "",
          (subject.isEmpty() ? "" : "compatibility: NONE → -, ") + "normalize: true → -"
        },
        {"PUT", "mode", "{\"mode\":\"READONLY\"}", "mode: - → READONLY"},
        {"DELETE", "mode", "", "mode: READONLY → -"}
      };
      for (String[] call : calls) {
        String route = call[1] + (subject.isEmpty() ? "" : "/*");
        expect(
            "rest " + call[0] + " " + route,
            () -> http.send(call[0], "/" + route.replace("*", subject), call[2]).ok(),
            "schema.configure " + subject + " ok " + call[3]);
      }
    }
    expect(
        "rest DELETE subjects/*/versions/*",
        () -> http.send("DELETE", "/subjects/s/versions/1", "").ok(),
        "schema.delete s ok versions: [1] → -, permanent: false");
    expect(
        "rest DELETE subjects/*",
        () -> http.send("DELETE", "/subjects/s", "").ok(),
        "schema.delete s ok versions: [2] → -, permanent: false");
    grpc(
        "SchemaService Delete",
        "subject:'s' permanent:true",
        "schema.delete s ok versions: [1, 2] → -, permanent: true");
  }

  private void kafka() throws Exception {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", "127.0.0.1:" + broker.process.port());
    config.put("security.protocol", "SASL_PLAINTEXT");
    config.put("sasl.mechanism", "PLAIN");
    config.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password="
            + PASSWORD
            + ";");
    try (Admin admin = Admin.create(config)) {
      kafkaTopics(admin);
      kafkaGroups(admin);
      kafkaSecurity(admin);
    }
    config.put("transactional.id", "tx");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      expect("kafka Produce", () -> producer.send(new ProducerRecord<>("t", CONTENT)).get());
      grpc(
          "TransactionService Abort",
          "transactional_id:'tx'",
          "transaction.abort tx ok started: ...");
    }
    try (var wire = KafkaWire.login(broker.process.port(), "admin")) {
      var auto =
          new MetadataRequestData()
              .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("auto")));
      expect("kafka Metadata", () -> wire.call(auto, 9), "topic.create auto ok partitions: - → 1");
      expect("kafka Metadata", () -> wire.call(auto, 9));
      var replace = new AlterConfigsRequestData();
      replace
          .resources()
          .add(
              new AlterConfigsRequestData.AlterConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName("t"));
      expect(
          "kafka AlterConfigs",
          () -> wire.call(replace, 2),
          "topic.configure t ok retention.ms: 900000 → -");
      String connections = send("BrokerService ListConnections", "").toString();
      String id = connections.replaceFirst("(?s).*\\bid: (\\d+).*", "$1");
      grpc(
          "BrokerService CloseConnection", "id:" + id, "broker.close-connection " + id + " ok ...");
    }
  }

  private void kafkaTopics(Admin admin) throws Exception {
    kafka(
        "CreateTopics",
        () -> admin.createTopics(List.of(new NewTopic("k", 1, (short) 1))).all(),
        "topic.create k ok partitions: - → 1");
    kafka(
        "CreatePartitions",
        () -> admin.createPartitions(Map.of("k", NewPartitions.increaseTo(2))).all(),
        "topic.add-partitions k ok partitions: 1 → 2");
    var set =
        List.of(
            new AlterConfigOp(
                new ConfigEntry("log.retention.ms", "999999999"), AlterConfigOp.OpType.SET));
    kafka(
        "IncrementalAlterConfigs",
        () ->
            admin
                .incrementalAlterConfigs(
                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), set))
                .all(),
        "broker.configure ok retention.ms: - → 999999999, scope: cluster");
    kafka(
        "DeleteRecords",
        () ->
            admin
                .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(2)))
                .all(),
        "topic.delete-records t ok t-0: 1 → 2");
    kafka(
        "DeleteTopics",
        () -> admin.deleteTopics(List.of("k")).all(),
        "topic.delete k ok partitions: 2 → -");
  }

  private void kafkaGroups(Admin admin) throws Exception {
    var first = new TopicPartition("t", 0);
    var second = new TopicPartition("t", 1);
    kafka(
        "OffsetCommit",
        () ->
            admin
                .alterConsumerGroupOffsets(
                    "c",
                    Map.of(
                        first, new OffsetAndMetadata(3, CONTENT), second, new OffsetAndMetadata(0)))
                .all(),
        "group.reset c ok t-0: - → 3, t-1: - → 0");
    kafka(
        "OffsetDelete",
        () -> admin.deleteConsumerGroupOffsets("c", Set.of(first)).all(),
        "group.delete-offsets c ok t-0: 3 → -");
    kafka(
        "DeleteGroups",
        () -> admin.deleteConsumerGroups(List.of("c")).all(),
        "group.delete c ok t-1: 0 → -");
    kafka(
        "AlterShareGroupOffsets",
        () -> admin.alterShareGroupOffsets("q", Map.of(first, 3L)).all(),
        "group.reset q ok t-0: - → 3");
    kafka(
        "DeleteShareGroupOffsets",
        () -> admin.deleteShareGroupOffsets("q", Set.of("t")).all(),
        "group.delete-offsets q ok t-0: 3 → -");
  }

  private void kafkaSecurity(Admin admin) throws Exception {
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.GROUP, "g", PatternType.PREFIXED),
            new AccessControlEntry("User:eve", "*", AclOperation.READ, AclPermissionType.DENY));
    kafka(
        "CreateAcls",
        () -> admin.createAcls(List.of(acl)).all(),
        "acl.create User:eve ok acl: - → deny ...");
    kafka(
        "DeleteAcls",
        () -> admin.deleteAcls(List.of(acl.toFilter())).all(),
        "acl.delete User:eve ok acl: deny ...");
    var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    kafka(
        "AlterUserScramCredentials",
        () ->
            admin
                .alterUserScramCredentials(
                    List.of(new UserScramCredentialUpsertion("eve", credential, "s3cr3t")))
                .all(),
        "user.set-password eve ok mechanisms: - → SCRAM-SHA-256");
    kafka(
        "AlterUserScramCredentials",
        () ->
            admin
                .alterUserScramCredentials(
                    List.of(new UserScramCredentialDeletion("eve", credential.mechanism())))
                .all(),
        "user.delete-credential eve ok mechanisms: SCRAM-SHA-256 → -");
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of("user", "eve")),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5.0)));
    kafka(
        "AlterClientQuotas",
        () -> admin.alterClientQuotas(List.of(quota)).all(),
        "quota.set eve ok produce: 0 → 5");
  }

  private void nativeProtocol() throws Exception {
    var settings =
        ClientSettings.builder(new ServerAddress("127.0.0.1", broker.process.port()))
            .credentials(Credentials.of("admin", PASSWORD));
    try (var admin = io.minikafka.client.Admin.open(settings.build())) {
      expect(
          "native CREATE_TOPIC",
          () -> admin.createTopic("n", 1, Map.of()),
          "topic.create n ok partitions: - → 1");
    }
    var probes = new ApiProbes(broker, new UUID(0, 0), "");
    expect(
        "native OFFSET_COMMIT",
        () ->
            probes.nativeCall(
                OffsetCommit.V0, new OffsetCommit.RequestV0("n", "", 0, "n", 0, 0), "admin"),
        "group.reset n ok n-0: - → 0");
  }

  private void console() throws Exception {
    broker.createUser("mallory");
    var client = HttpClient.newBuilder().cookieHandler(new CookieManager());
    try (var visitor = new Visitor(client, "http://127.0.0.1:" + broker.process.httpPort())) {
      expect(
          "",
          () -> visitor.post("/ui/login", "user", "admin", "password", "s3cr3t"),
          "auth.failure grpc unauthenticated");
      // A password in the wrong field must not be recorded as a name.
      visitor.post("/ui/login", "user", "s3cr3t", "password", "admin");
      assertEquals("", events().getFirst().getUser());
      expect(
          "",
          () -> visitor.change("/ui/login", "user", "admin", "password", PASSWORD),
          "console.login ok");
      String group = "<script>alert(1)</script>\u202e";
      send(
          "GroupService UpdateConfig",
          "group:'%s' set{key:'share.delivery.count.limit' value:'3'}".formatted(group));
      String page = visitor.get("/ui/audit?action=group&since=1h").body();
      assertTrue(
          page.contains("&lt;script&gt;alert(1)&lt;/script&gt;\\u202e")
              && !page.contains("topic.create"),
          page);
      expect("", () -> visitor.change("/ui/logout"), "console.logout ok");

      visitor.change("/ui/login", "user", "mallory", "password", PASSWORD);
      assertFalse(visitor.get("/ui/topics").body().contains("/ui/audit"));
      assertEquals(403, visitor.get("/ui/audit").statusCode());
    }
    assertEquals(1, broker.run("mallory", "topic delete n --yes").exitCode());
    String denials = broker.run("admin", "audit --by mallory --topic n --output json").out();
    assertTrue(denials.contains("\"action\":\"auth.denial\""), denials);
  }

  private Set<String> forgotten() throws Exception {
    Set<String> apis = new TreeSet<>();
    apis.addAll(EveryApiAuthorizationIT.readRules().keySet());
    new RestApi(null).routes().forEach(route -> apis.add("rest " + route));
    apis.removeIf(api -> called.contains(api) || NO_EVENT.matcher(api).matches());
    return apis;
  }

  /** Also checks that validating the request leaves no event. */
  private void grpc(String api, String request, String event) throws Exception {
    if (method(api).getInputType().findFieldByName("validate_only") != null) {
      expect(api, () -> send(api, request + " validate_only:true"));
    }
    expect(api, () -> send(api, request), event);
  }

  private void refused(String api, String request, String event) throws Exception {
    expect(api, () -> assertThrows(StatusRuntimeException.class, () -> send(api, request)), event);
  }

  private void kafka(String api, Supplier<KafkaFuture<?>> call, String event) throws Exception {
    expect("kafka " + api, () -> call.get().get(), event);
  }

  /** An expected text that ends with three dots is a prefix. */
  private void expect(String api, Call call, String... expected) throws Exception {
    List<AuditEvent> before = events();
    call.run();
    List<AuditEvent> added = new ArrayList<>(events().reversed());
    before.forEach(added::remove);
    if (expected.length != added.size()) {
      mismatches.add(api + ": " + added);
    }
    for (int i = 0; i < Math.min(expected.length, added.size()); i++) {
      AuditEvent event = added.get(i);
      String found =
          String.join(
                  " ",
                  event.getAction(),
                  event.getResource(),
                  event.getResult(),
                  AuditText.details(event))
              .replace("  ", " ")
              .strip();
      String wanted = expected[i].replace("  ", " ");
      if (!(wanted.endsWith("...")
          ? found.startsWith(wanted.replace("...", ""))
          : found.equals(wanted))) {
        mismatches.add(api + ": " + found);
      }
      assertEquals("admin 127.0.0.1", event.getUser() + " " + event.getHost(), api);
    }
    called.add(api);
  }

  private List<AuditEvent> events() {
    return AuditServiceGrpc.newBlockingStub(broker.as("admin"))
        .withWaitForReady()
        .list(AuditServiceListRequest.newBuilder().setPageSize(1000).build())
        .getEventsList();
  }

  private static MethodDescriptor method(String api) {
    return AdminDescriptors.methods().stream()
        .filter(one -> api.equals(one.getService().getName() + " " + one.getName()))
        .findAny()
        .orElseThrow();
  }

  /** Returns the last response. */
  private DynamicMessage send(String api, String text) throws Exception {
    var method = method(api);
    var request = DynamicMessage.newBuilder(method.getInputType());
    TextFormat.merge(text, request);
    var responses = new ArrayList<DynamicMessage>();
    ClientCalls.blockingServerStreamingCall(
            broker.as("admin"), ApiProbes.streaming(method), CallOptions.DEFAULT, request.build())
        .forEachRemaining(responses::add);
    return responses.getLast();
  }
}
