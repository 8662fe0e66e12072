package io.minikafka.interop.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.cli.importer.ShareWorker;
import io.minikafka.interop.KafkaInstallation;
import io.minikafka.interop.KafkaNode;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Imports from Apache Kafka with the packaged command. */
@Interop
@Timeout(600)
class ImportIT {
  private static final Program MINIKAFKA =
      new Program(List.of(System.getProperty("it.launcher", "target/minikafka")));

  private static final String SOURCE = "127.0.0.1:" + FreePorts.next();
  private static final String SASL = "127.0.0.1:" + FreePorts.next();
  private static final Path MANUAL = Path.of("docs/operate/migrating.md");

  @TempDir static Path shared;
  private static TestIssuer issuer;
  private static KafkaNode kafka;
  private static Admin admin;

  @TempDir Path dir;
  private BrokerProcess broker;
  private final List<ChildProcess> children = new ArrayList<>();
  private final Random random = new Random(1);

  @BeforeAll
  static void startKafka() throws Exception {
    issuer = new TestIssuer();
    String login = "org.apache.kafka.common.security.%sLoginModule required;";
    Map<String, String> config = new HashMap<>();
    config.put("log.cleaner.backoff.ms", "100");
    // Retention never runs, so that the source does not change during a test.
    config.put("log.initial.task.delay.ms", "86400000");
    config.put("offsets.topic.num.partitions", "1");
    config.put("transaction.state.log.num.partitions", "1");
    config.put("share.coordinator.state.topic.num.partitions", "1");
    config.put("share.coordinator.state.topic.replication.factor", "1");
    config.put("share.coordinator.state.topic.min.isr", "1");
    config.put("group.share.delivery.count.limit", "7");
    for (String protocol : List.of("share", "consumer")) {
      config.put("group.%s.min.heartbeat.interval.ms".formatted(protocol), "200");
      config.put("group.%s.heartbeat.interval.ms".formatted(protocol), "200");
    }
    config.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    config.put("super.users", "User:ANONYMOUS;User:admin");
    String controller = "127.0.0.1:" + FreePorts.next();
    config.put("controller.quorum.bootstrap.servers", controller);
    config.put(
        "listeners",
        "PLAINTEXT://%s,SASL_PLAINTEXT://%s,CONTROLLER://%s".formatted(SOURCE, SASL, controller));
    config.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    config.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
    String listener = "listener.name.sasl_plaintext.";
    config.put(listener + "scram-sha-512.sasl.jaas.config", login.formatted("scram.Scram"));
    config.put(
        listener + "oauthbearer.sasl.jaas.config", login.formatted("oauthbearer.OAuthBearer"));
    config.put(
        listener + "oauthbearer.sasl.server.callback.handler.class",
        OAuthBearerValidatorCallbackHandler.class.getName());
    config.put("sasl.oauthbearer.jwks.endpoint.url", issuer.url("/jwks"));
    config.put("sasl.oauthbearer.expected.audience", TestKey.AUDIENCE);
    config.put("sasl.oauthbearer.expected.issuer", TestKey.ISSUER);
    List<String> options = new ArrayList<>(KafkaInstallation.FAST_START);
    options.addAll(List.of("-Xmx512m", "-D" + TestIssuer.ALLOWED_URLS + "=" + issuer.url("/jwks")));
    kafka = KafkaNode.start(shared, config, options);
    admin = Admin.create(Map.of("bootstrap.servers", SOURCE));
  }

  @AfterAll
  static void stopKafka() {
    admin.close(Duration.ZERO);
    kafka.close();
    issuer.close();
  }

  @BeforeEach
  void startBroker() throws Exception {
    broker =
        BrokerProcess.start(
            dir.resolve("data"), "-Dminikafka.storage.retention-check-interval-ms=100");
  }

  @AfterEach
  void stopAll() throws Exception {
    for (ChildProcess child : children) {
      child.kill();
    }
    broker.close();
    admin.deleteTopics(admin.listTopics().names().get()).all().get();
  }

  private String target() {
    return "127.0.0.1:" + broker.port();
  }

  private ChildProcess start(Program program) throws Exception {
    children.add(new ChildProcess(program, List.of(), Files.createTempDirectory(dir, "process-")));
    return children.getLast();
  }

  private ChildProcess startImport(String pattern, String... options) throws Exception {
    return start(
        MINIKAFKA
            .with("import", "--from", SOURCE, "--broker", target(), "--pattern", pattern)
            .with(options));
  }

  private void await(Callable<Boolean> condition) throws Exception {
    new Poll(ChildProcess.TIMEOUT.toSeconds(), 10)
        .until(() -> children.isEmpty() ? "" : children.getLast().log(), condition);
  }

  static KafkaProducer<byte[], byte[]> producer(String server, Map<String, Object> more) {
    Map<String, Object> config = new HashMap<>(more);
    config.put("bootstrap.servers", server);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** Reads the committed records of partition 0, and returns its start and end. */
  private static String read(
      String server, String topic, Consumer<ConsumerRecord<byte[], byte[]>> action) {
    var partition = new TopicPartition(topic, 0);
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            server,
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            10);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long start = consumer.position(partition);
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(20)).forEach(action);
      }
      return start + ".." + end;
    }
  }

  private static List<String> lines(String server, String topic) {
    List<String> lines = new ArrayList<>();
    String extent =
        read(
            server,
            topic,
            one ->
                lines.add(
                    "%d %s %d %s=%s %s"
                        .formatted(
                            one.offset(),
                            one.timestampType(),
                            one.timestamp(),
                            text(one.key()),
                            text(one.value()),
                            one.headers())));
    lines.add(extent);
    return lines;
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "NULL" : new String(bytes, UTF_8);
  }

  /** Returns when a whole retention pass of the target has started and ended. */
  private void awaitRetention() throws Exception {
    try (Admin copy = Admin.create(Map.of("bootstrap.servers", target()));
        var producer = producer(target(), Map.of())) {
      var clock = new TopicPartition("clock", 0);
      var topic = new NewTopic("clock", 1, (short) 1).configs(Map.of("retention.ms", "1"));
      copy.createTopics(List.of(topic)).all().get();
      for (int pass = 0; pass < 3; pass++) {
        long offset = producer.send(new ProducerRecord<>("clock", new byte[1])).get().offset();
        var start = Map.of(clock, OffsetSpec.earliest());
        await(() -> copy.listOffsets(start).partitionResult(clock).get().offset() > offset);
      }
      copy.deleteTopics(List.of("clock")).all().get();
    }
  }

  private static void create(String topic, Map<String, String> config) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(config))).all().get();
    GeneratedTopic.awaitLeaders(SOURCE, List.of(new TopicPartition(topic, 0)));
  }

  private static void write(String topic, int count, int bytes, int batchBytes) {
    try (var producer = producer(SOURCE, Map.of("batch.size", batchBytes))) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[bytes]));
      }
    }
  }

  private static void commit(Admin side, String group, String topic, long offset) throws Exception {
    var commit = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    side.alterConsumerGroupOffsets(group, commit).all().get();
  }

  @Test
  void sizeRetentionKeepsWhatKafkaHolds() throws Exception {
    create("size-tiny", Map.of("retention.bytes", "1048576", "segment.bytes", "1048576"));
    create("size-segment", Map.of("retention.bytes", "10485760"));
    // With smaller values, the producer would put several records into a batch.
    write("size-tiny", 11_000, 20, 0);
    write("size-segment", 8_500, 10_000, 500_000);
    commit(admin, "size-reader", "size-tiny", 100);
    startImport("size-.*").output();
    awaitRetention();
    startImport("size-.*", "--verify").output();
    assertEquals("0..11000", read(target(), "size-tiny", _ -> {}));
    assertEquals("0..8500", read(target(), "size-segment", _ -> {}));
  }

  /** Leaves a share group that has accepted 100 records, with 400 more waiting. */
  private static void createQueue(String topic, String group) throws Exception {
    create(topic, Map.of());
    write(topic, 100, 10, 1000);
    admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), 0L)).all().get();
    ShareWorker.accept(SOURCE, group, topic, accepted -> accepted.size() == 100);
    write(topic, 400, 10, 1000);
  }

  @Test
  void theWaitingRecordsOfAShareGroupArrive() throws Exception {
    createQueue("queue", "queue-workers");
    startImport("queue").output();
    startImport("queue", "--verify").output();
    for (String server : List.of(target(), SOURCE)) {
      var jobs =
          ShareWorker.accept(
              server, "queue-workers", "queue", all -> all.getLast().offset() == 499);
      assertEquals(400, jobs.size());
    }
    try (Admin copy = Admin.create(Map.of("bootstrap.servers", target()))) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, "queue-workers");
      var config = copy.describeConfigs(List.of(group)).all().get().get(group);
      assertEquals("7", config.get("share.delivery.count.limit").value());
      assertEquals("latest", config.get("share.auto.offset.reset").value());
      assertEquals("read_committed", config.get("share.isolation.level").value());
    }
  }

  static LongStream seeds() {
    Long seed = Long.getLong("seed");
    return seed != null ? LongStream.of(seed) : LongStream.rangeClosed(1, Long.getLong("seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noApplicationMissesARecordOfGeneratedTopics(long seed) throws Exception {
    Random seeds = new Random(seed);
    List<GeneratedTopic> topics = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      var kind = List.of(GeneratedTopic.GroupKind.values()).get(i % 4);
      topics.add(new GeneratedTopic("seed%d-%d".formatted(seed, i), seeds.nextLong(), kind));
      topics.getLast().create(admin, SOURCE);
    }
    String all = "seed" + seed + "-.*";
    String lasting =
        topics.stream().filter(one -> !one.expires).map(one -> one.name).collect(joining("|"));

    startImport(lasting).output();
    awaitRetention();
    startImport(lasting, "--verify").output();
    for (GeneratedTopic topic : topics) {
      assertTrue(topic.expires || topic.assertNothingIsMissing(SOURCE, target()) > 0);
    }

    // The target cannot keep these, and verification must name each of them.
    if (topics.stream().anyMatch(one -> one.expires)) {
      startImport(all, "--exclude", lasting).exitCode();
      awaitRetention();
      ChildProcess verify = startImport(all, "--exclude", lasting, "--verify");
      assertEquals(1, verify.exitCode(), verify.log());
      for (GeneratedTopic topic : topics) {
        assertEquals(
            topic.expires, verify.log().contains("topic " + topic.name + ": "), verify.log());
      }
    }
  }

  @Test
  void anOAuthSourceNeedsOnlyItsClientProperties() throws Exception {
    create("oauth", Map.of());
    write("oauth", 3, 1, 1000);
    List<String> lines = new ArrayList<>();
    issuer
        .clientConfig(0, "admin")
        .forEach((name, value) ->
            lines.add(
                "spring.kafka.properties.%s=%s"
                    .formatted(name, value instanceof Class<?> type ? type.getName() : value)));
    Path file = Files.write(dir.resolve("application.properties"), lines);
    start(
            MINIKAFKA.with(
                "import",
                "--from",
                SASL,
                "--from-config",
                "" + file,
                "--broker",
                target(),
                "--pattern",
                "oauth"))
        .output();
    assertEquals(lines(SOURCE, "oauth"), lines(target(), "oauth"));
  }

  /** The manual's fenced blocks of one language, in order. */
  private static List<String> blocks(String language) throws Exception {
    return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
        .matcher(Files.readString(MANUAL))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** The source uses SCRAM. Only the addresses and the use of TLS differ from the manual. */
  @Test
  void theManualsCommandsPrintWhatItShows() throws Exception {
    create("orders", Map.of("retention.bytes", "1048576", "min.insync.replicas", "1"));
    write("orders", 12_000, 100, 16_384);
    commit(admin, "billing", "orders", 11_500);
    createQueue("jobs", "workers");
    List<String> users = List.of("admin", "shop");
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    List<UserScramCredentialAlteration> logins = new ArrayList<>();
    users.forEach(user -> logins.add(new UserScramCredentialUpsertion(user, scram, "secret")));
    admin.alterUserScramCredentials(logins).all().get();
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:shop", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
    admin.createAcls(List.of(acl)).all().get();
    setQuota(1048576.0);
    try {
      await(() -> admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().size() == 1);
      Path password = Files.writeString(dir.resolve("admin.txt"), "password");
      Files.writeString(dir.resolve("shop.txt"), "secret");
      Files.writeString(
          dir.resolve("client.properties"),
          blocks("properties").getFirst().replace("SASL_SSL", "SASL_PLAINTEXT"));
      broker.close();
      broker =
          BrokerProcess.start(
              dir.resolve("secured"),
              "-Dminikafka.security.enabled=true",
              "-Dminikafka.security.admin-password-file=" + password);
      List<String> commands = blocks("sh");
      List<String> outputs = new ArrayList<>();
      for (String command : commands.subList(1, 1 + blocks("text").size())) {
        outputs.add(runFromManual(commands.getFirst(), command));
      }
      assertEquals(withoutRates(blocks("text")), withoutRates(outputs), String.join("\n", outputs));
    } finally {
      admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
      setQuota(null);
      logins.clear();
      users.forEach(user -> logins.add(new UserScramCredentialDeletion(user, scram.mechanism())));
      admin.alterUserScramCredentials(logins).all().get();
    }
  }

  private static void setQuota(Double rate) throws Exception {
    var shop = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "shop"));
    var change = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate));
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(shop, change))).all().get();
  }

  private String runFromManual(String exports, String command) throws Exception {
    String launcher = Path.of(MINIKAFKA.command().getFirst()).toAbsolutePath().toString();
    Path output = Files.createTempFile(dir, "output-", "");
    String script =
        (exports + "exec " + command.strip().replaceFirst("minikafka", launcher))
            .replace("minikafka:9092", target())
            .replace("minikafka:8080", "127.0.0.1:" + broker.httpPort())
            .replace("kafka:9093", SASL);
    ChildProcess child =
        start(
            new Program(List.of("sh", "-c", "cd %s\n%s > %s 2>&1".formatted(dir, script, output))));
    if (command.contains("--follow")) {
      await(() -> Files.readString(output).contains("caught up"));
      child.stop();
    }
    int code = child.exitCode();
    String text = Files.readString(output);
    assertEquals(text.matches("(?s).*; [1-9] problems?\n") ? 1 : 0, code, text);
    return text;
  }

  /** Also removes the lag in seconds, and the progress lines of a slow run. */
  private static String withoutRates(List<String> outputs) {
    return String.join("\n", outputs)
        .replaceAll("(?m)^.* offsets? left\n", "")
        .replaceAll(" +[0-9.]+( +0  (classic|share))", "$1")
        .replaceAll("in [0-9.]+ s \\([0-9.]+ MB/s\\)", "");
  }

  @Test
  void theManualsWayBackCarriesLargeRecordsAndConnectGroups() throws Exception {
    try (Admin mini = Admin.create(Map.of("bootstrap.servers", target()));
        var producer = producer(target(), Map.of("max.request.size", 4 << 20))) {
      var large = Map.of("max.message.bytes", "4194304");
      mini.createTopics(
              List.of(
                  new NewTopic("back-large", 1, (short) 1).configs(large),
                  new NewTopic("back-default", 1, (short) 1),
                  new NewTopic("back-small", 1, (short) 1)))
          .all()
          .get();
      for (String topic : List.of("back-large", "back-default", "back-small")) {
        for (int i = 0; i < 3; i++) {
          byte[] value = new byte[i == 1 && !topic.equals("back-small") ? 2_000_000 : 10];
          producer.send(new ProducerRecord<>(topic, value)).get();
        }
      }
      commit(mini, "connect-sink", "back-small", 1);
    }
    var limit =
        Pattern.compile("(message.max.bytes)=(\\d+)").matcher(String.join("", blocks("sh")));
    assertTrue(limit.find());
    var raise =
        new AlterConfigOp(
            new ConfigEntry(limit.group(1), limit.group(2)), AlterConfigOp.OpType.SET);
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    admin.incrementalAlterConfigs(Map.of(brokers, List.of(raise))).all().get();
    String config =
        blocks("properties")
            .getLast()
            .replace("=minikafka:9092", "=" + target())
            .replace("=kafka:9092", "=" + SOURCE);
    ChildProcess mirror =
        start(
            Program.mirrorMaker()
                .with("" + Files.writeString(dir.resolve("mm2.properties"), config)));
    for (String topic : List.of("back-large", "back-default", "back-small")) {
      await(() -> {
        assertFalse(mirror.log().contains("RecordTooLarge"), mirror.log());
        return admin.listTopics().names().get().contains(topic)
            && read(SOURCE, topic, _ -> {}).equals("0..3");
      });
      assertEquals(lines(target(), topic), lines(SOURCE, topic));
    }
    var partition = new TopicPartition("back-small", 0);
    await(() -> {
      var commits = admin.listConsumerGroupOffsets("connect-sink");
      var commit = commits.partitionsToOffsetAndMetadata().get().get(partition);
      return commit != null && commit.offset() == 1;
    });
  }

  @Test
  void gapsFromCompactionDeletionAndTransactionsAreKept() throws Exception {
    var compact =
        Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
    admin
        .createTopics(
            List.of(
                new NewTopic("gaps-compacted", 1, (short) 1).configs(compact),
                new NewTopic("gaps-deleted", 1, (short) 1)
                    .configs(Map.of("message.timestamp.type", "LogAppendTime"))))
        .all()
        .get();
    long now = System.currentTimeMillis();
    for (String codec : ClientFixture.CODECS) {
      Map<String, Object> config =
          Map.of("transactional.id", "gaps", "compression.type", codec, "linger.ms", 60_000);
      try (var producer = producer(SOURCE, config)) {
        producer.initTransactions();
        for (int transaction = 0; transaction < 4; transaction++) {
          producer.beginTransaction();
          // Kafka rolls a segment by the records' timestamps.
          now += 1000;
          for (int i = 0; i < 20; i++) {
            byte[] key = ("k" + random.nextInt(60)).getBytes(UTF_8);
            byte[] value = i % 7 == 0 ? null : (codec + i).getBytes(UTF_8);
            for (String topic : List.of("gaps-compacted", "gaps-deleted")) {
              var record = new ProducerRecord<>(topic, 0, now + i, key, value);
              record.headers().add("h", key).add("h", null);
              var _ = producer.send(record);
            }
          }
          producer.flush();
          if (transaction % 2 == 0) {
            producer.commitTransaction();
          } else {
            producer.abortTransaction();
          }
        }
      }
    }
    var deleted = new TopicPartition("gaps-deleted", 0);
    admin.deleteRecords(Map.of(deleted, RecordsToDelete.beforeOffset(50))).all().get();
    await(() -> lines(SOURCE, "gaps-compacted").size() <= 61);
    await(() -> lines(SOURCE, "gaps-deleted").getLast().equals("50..420"));

    ChildProcess copy = startImport("gaps-.*", "--output", "json");
    JsonObject summary = new JsonObject(copy.output().getLast());
    assertTrue(copy.log().endsWith("stderr:\n"), copy.log());
    assertEquals(0, summary.getInteger("findingCount"));
    for (String topic : List.of("gaps-compacted", "gaps-deleted")) {
      assertEquals(lines(SOURCE, topic), lines(target(), topic));
    }
    startImport("gaps-.*", "--verify").output();
    String http = "127.0.0.1:" + broker.httpPort();
    String archive = dir.resolve("backup").toString();
    start(MINIKAFKA.with("log", "verify", "--admin", http)).output();
    start(MINIKAFKA.with("backup", "create", archive, "--admin", http)).output();
    start(MINIKAFKA.with("backup", "verify", archive)).output();
  }

  @Test
  void aStreamsApplicationContinuesWithExactTotalsAfterTwoKilledImports() throws Exception {
    String topics = "transfers|balances|bank-.*|backlog";
    List<NewTopic> created =
        List.of(
            new NewTopic("transfers", 2, (short) 1),
            new NewTopic("balances", 1, (short) 1),
            new NewTopic("backlog", 1, (short) 1));
    admin.createTopics(created).all().get();
    Program bank = Program.compile("streams", "Transfers", dir.resolve("classes"));
    ChildProcess application = start(bank.with(SOURCE, "" + dir.resolve("state")));
    Map<String, List<Long>> expected = new TreeMap<>();
    transfer(SOURCE, 2000, expected);
    await(() -> balances(SOURCE).equals(expected));
    // It stops with work left, and usually with a transaction that Kafka must abort.
    transfer(SOURCE, 20_000, expected);
    await(() -> !balances(SOURCE).values().stream().allMatch(one -> one.getLast() < 600));
    application.kill();
    transfer(SOURCE, 500, expected);
    await(() ->
        admin.listTransactions().all().get().stream()
            .allMatch(one -> one.state().name().matches("EMPTY|COMPLETE_.*")));

    // The backlog makes each import last long enough to be killed while it copies.
    int backlog = 4000;
    try (var producer = producer(SOURCE, Map.of())) {
      for (int i = 0; i < backlog; i++) {
        var _ = producer.send(new ProducerRecord<>("backlog", new byte[100_000]));
      }
    }
    try (Admin copy = Admin.create(Map.of("bootstrap.servers", target()))) {
      for (int kill = 0; kill < 2; kill++) {
        long before = backlogEnd(copy);
        ChildProcess importer = startImport(topics);
        await(() -> backlogEnd(copy) > before + 100);
        importer.kill();
        assertTrue(backlogEnd(copy) < backlog, "the import ended before the kill");
        if (kill == 1) {
          broker.kill();
        }
      }
    }
    broker = broker.restart(dir.resolve("data"));
    ChildProcess follower = startImport(topics, "--follow");
    await(() -> follower.log().contains("caught up"));
    follower.stop();
    follower.output();
    startImport(topics, "--verify").output();

    start(bank.with(target(), "" + dir.resolve("empty-state")));
    transfer(target(), 500, expected);
    long updates = expected.values().stream().mapToLong(List::getLast).sum();
    await(() -> balances(target()).values().stream().mapToLong(List::getLast).sum() >= updates);
    assertEquals(expected, balances(target()));
  }

  private static long backlogEnd(Admin copy) throws Exception {
    var partition = new TopicPartition("backlog", 0);
    return copy.listTopics().names().get().contains("backlog")
        ? copy.listOffsets(Map.of(partition, OffsetSpec.latest()))
            .all()
            .get()
            .get(partition)
            .offset()
        : 0;
  }

  /** Keeps each account's balance and number of updates in {@code expected}. */
  private void transfer(String server, int count, Map<String, List<Long>> expected) {
    try (var producer = producer(server, Map.of());
        var amounts = new LongSerializer()) {
      for (int i = 0; i < count; i++) {
        String from = "account" + random.nextInt(10);
        String to = "account" + random.nextInt(10);
        long amount = 1 + random.nextLong(1_000_000);
        byte[] key = (from + " " + to).getBytes(UTF_8);
        var _ =
            producer.send(new ProducerRecord<>("transfers", key, amounts.serialize("", amount)));
        expect(expected, from, -amount);
        expect(expected, to, amount);
      }
    }
  }

  private static void expect(Map<String, List<Long>> expected, String account, long change) {
    expected.merge(
        account,
        List.of(change, 1L),
        (old, _) -> List.of(old.getFirst() + change, old.getLast() + 1));
  }

  private static Map<String, List<Long>> balances(String server) {
    Map<String, List<Long>> balances = new TreeMap<>();
    try (var amounts = new LongDeserializer()) {
      read(
          server,
          "balances",
          record ->
              balances.merge(
                  text(record.key()),
                  List.of(amounts.deserialize("", record.value()), 1L),
                  (old, last) -> List.of(last.getFirst(), old.getLast() + 1)));
    }
    return balances;
  }
}
