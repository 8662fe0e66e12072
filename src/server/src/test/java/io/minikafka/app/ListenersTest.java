package io.minikafka.app;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.LogLines;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.tls.TestEngines;
import io.minikafka.client.AuthenticationException;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.disk.LocalDisk;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Metadata;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestStore;
import io.minikafka.suite.Extended;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own clients against an engine with several listeners. */
@Timeout(120)
@Extended
class ListenersTest {
  private static final Logger KAFKA_LOG = Logger.getLogger("org.apache.kafka");
  private static final String PLAIN_MODULE =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String AUTHORIZER =
      "KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  private final Vertx vertx = Vertx.vertx();
  private final List<Admin> clients = new ArrayList<>();
  private SimpleMeterRegistry metrics;
  private Engine engine;

  @TempDir Path dir;

  @BeforeEach
  void quietClients() {
    KAFKA_LOG.setLevel(Level.OFF);
  }

  @AfterEach
  void stopAll() {
    clients.forEach(client -> client.close(Duration.ZERO));
    if (engine != null) {
      engine.stop();
    }
    vertx.close().toCompletionStage().toCompletableFuture().join();
    KAFKA_LOG.setLevel(Level.SEVERE);
  }

  private void start(String... settings) throws IOException {
    start(KafkaEnv.NONE, settings);
  }

  private void start(KafkaEnv kafka, String... namesAndValues) throws IOException {
    if (engine != null) {
      engine.stop();
    }
    BrokerSettings settings = TestSettings.of(dir.resolve("data"), namesAndValues);
    Optional<Supplier<SSLEngine>> tls = Optional.empty();
    if (settings.tls().certFile().isPresent()) {
      tls = Optional.of(TestEngines.of(settings.tls(), kafka.security()));
    }
    metrics = new SimpleMeterRegistry();
    var dependencies =
        new Assembly.Dependencies(
            "test",
            vertx,
            new LocalDisk(),
            metrics,
            List.of(),
            _ -> false,
            tls,
            kafka,
            Optional.empty(),
            InstantSource.system(),
            UnaryOperator.identity());
    engine = new Engine(settings, dependencies, _ -> {});
    assertTrue(engine.start());
  }

  private void startWithVariables(String... variables) throws IOException {
    Map<String, String> environment = new HashMap<>();
    for (String variable : variables) {
      String[] parts = variable.split("=", 2);
      environment.put(parts[0], parts[1]);
    }
    KafkaEnv kafka =
        KafkaEnv.of(
            environment,
            dir,
            name -> Optional.of("127.0.0.1").filter(_ -> name.equals("minikafka.host")));
    List<String> settings = new ArrayList<>();
    kafka
        .settings()
        .forEach((name, value) -> settings.addAll(List.of(name.replace("minikafka.", ""), value)));
    start(kafka, settings.toArray(String[]::new));
  }

  private Admin admin(String listener, String... configs) {
    Map<String, Object> all = new HashMap<>();
    all.put("bootstrap.servers", "127.0.0.1:" + engine.portOf(listener));
    for (int i = 0; i < configs.length; i += 2) {
      all.put(configs[i], configs[i + 1]);
    }
    clients.add(Admin.create(all));
    return clients.getLast();
  }

  private Admin plain(String listener, String user, String password) {
    return admin(
        listener,
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        PLAIN_MODULE + "username=\"%s\" password=\"%s\";".formatted(user, password));
  }

  private static Future<?> create(Admin admin, String topic) {
    return admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all();
  }

  private static void assertFails(Class<? extends Exception> type, Future<?> result) {
    assertInstanceOf(
        type, assertThrows(ExecutionException.class, () -> result.get(60, SECONDS)).getCause());
  }

  private static void allow(Admin admin, String user, String topic) throws Exception {
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, topic, PatternType.PREFIXED),
            new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    admin.createAcls(List.of(acl)).all().get();
  }

  private static Config config(Admin admin, ConfigResource.Type type, String name)
      throws Exception {
    var resource = new ConfigResource(type, name);
    return admin.describeConfigs(List.of(resource)).all().get().get(resource);
  }

  private static String address(Node node) {
    return node.host() + ":" + node.port();
  }

  @Test
  void everyResponseNamesTheClientsOwnListener() throws Exception {
    start("listeners", "inner://:0", "advertised-listeners", "INNER://localhost:0", "topics", "t");
    for (var listener : Map.of("DEFAULT", "127.0.0.1", "INNER", "localhost").entrySet()) {
      String expected = listener.getValue() + ":" + engine.portOf(listener.getKey());
      Admin admin = admin(listener.getKey());
      assertEquals(expected, address(admin.describeCluster().controller().get()));
      var topic = admin.describeTopics(List.of("t")).allTopicNames().get().get("t");
      assertEquals(expected, address(topic.partitions().getFirst().leader()));
      admin
          .alterConsumerGroupOffsets(
              "g", Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)))
          .all()
          .get();
      assertEquals(
          expected,
          address(admin.describeConsumerGroups(List.of("g")).all().get().get("g").coordinator()));
      Config config = config(admin, ConfigResource.Type.BROKER, "1");
      assertEquals(
          listener.getKey() + "://" + expected, config.get("advertised.listeners").value());
      assertEquals(
          "DEFAULT:PLAINTEXT,INNER:PLAINTEXT",
          config.get("listener.security.protocol.map").value());
      assertEquals(expected, nativeAddress(engine.portOf(listener.getKey())));
    }
  }

  private static String nativeAddress(int port) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Channels.newChannel(socket.getOutputStream())
          .write(Frames.request(Metadata.V1, 1, new Metadata.Request(List.of())));
      InputStream in = socket.getInputStream();
      int length = ByteBuffer.wrap(in.readNBytes(4)).order(LITTLE_ENDIAN).getInt();
      // After the correlation id and the error code.
      ByteBuffer body = ByteBuffer.wrap(in.readNBytes(length)).order(LITTLE_ENDIAN).position(6);
      Metadata.Node node = Metadata.V1.response().readAll(body).nodes().getFirst();
      return node.host() + ":" + node.port();
    }
  }

  @Test
  void listenersShareTheConnectionLimit() throws Exception {
    start("listeners", "INNER://:0", "net.max-connections", "1");
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), engine.port())) {
      EngineBench.await(() -> metrics.get("minikafka.connections").gauge().value() == 1);
      try (var second = new Socket(InetAddress.getLoopbackAddress(), engine.portOf("INNER"))) {
        second.setSoTimeout(30_000);
        assertEquals(-1, second.getInputStream().read());
      }
    }
  }

  @Test
  void aTakenPortNamesItsListenerAndLeavesNoData() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var refused =
          assertThrows(
              StartRefused.class, () -> start("listeners", "INNER://:" + taken.getLocalPort()));
      assertTrue(refused.getMessage().contains("the listener INNER"), refused.getMessage());
      assertFalse(Files.exists(dir.resolve("data")));
    }
  }

  @Test
  void anAnonymousListenerNeedsAclsAndAnUnnamedProtocolNeedsCredentials() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "root");
    start(
        "security.enabled", "true",
        "security.admin-password-file", "" + password,
        "listeners", "PLAINTEXT://:0,OTHER://:0");
    Admin anonymous = admin("PLAINTEXT");
    assertFails(TopicAuthorizationException.class, create(anonymous, "public"));
    allow(plain("OTHER", "admin", "root"), "ANONYMOUS", "public");
    create(anonymous, "public").get();
    assertFails(TopicAuthorizationException.class, create(anonymous, "private"));
    assertThrows(
        AuthenticationException.class,
        () -> nativeTopicCount(engine.portOf("OTHER"), Optional.empty()));
  }

  private static int nativeTopicCount(int port, Optional<Tls> tls) {
    var settings = ClientSettings.builder(new ServerAddress("127.0.0.1", port));
    tls.ifPresent(settings::tls);
    try (var admin = io.minikafka.client.Admin.open(settings.build())) {
      return (int) admin.topics().stream().filter(topic -> !topic.name().startsWith("__")).count();
    }
  }

  @Test
  void jaasUsersAndMechanismsApplyToTheirListenerOnly() throws Exception {
    Path jaas =
        Files.writeString(
            dir.resolve("jaas.conf"),
            "KafkaServer {\n" + PLAIN_MODULE + "user_broker=\"inner\";\n};\n");
    startWithVariables(
        "KAFKA_LISTENERS=OUT_SIDE://:0,IN://:0,OPEN://:0",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=OUT_SIDE:SASL_PLAINTEXT,IN:SASL_PLAINTEXT,OPEN:PLAINTEXT",
        "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN",
        "KAFKA_OPTS=-Xss1m -Djava.security.auth.login.config=" + jaas,
        "KAFKA_LISTENER_NAME_OUT__SIDE_PLAIN_SASL_JAAS_CONFIG="
            + PLAIN_MODULE
            + "user_alice=\"a;=b\";");
    // Without an authorizer, Kafka lets every admitted client do everything.
    Admin alice = plain("OUT_SIDE", "alice", "a;=b");
    create(alice, "a").get();
    create(plain("IN", "broker", "inner"), "b").get();
    create(admin("OPEN"), "c").get();
    assertFails(SecurityDisabledException.class, alice.describeAcls(AclBindingFilter.ANY).values());
    assertFails(
        SaslAuthenticationException.class, create(plain("OUT_SIDE", "broker", "inner"), "d"));
    assertFails(
        SaslAuthenticationException.class, create(plain("OUT_SIDE", "alice", "wrong"), "d"));
    Admin scram =
        admin(
            "OUT_SIDE",
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"alice\" password=\"a;=b\";");
    assertFails(UnsupportedSaslMechanismException.class, create(scram, "d"));
    var change =
        new UserScramCredentialUpsertion(
            "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "new");
    assertFails(ApiException.class, alice.alterUserScramCredentials(List.of(change)).all());
  }

  @Test
  void withAnAuthorizerOnlyTheNamedSuperusersPassAcls() throws Exception {
    startWithVariables(
        "KAFKA_LISTENERS=SASL_PLAINTEXT://:0,PLAINTEXT://:0",
        "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN",
        "KAFKA_SASL_JAAS_CONFIG=" + PLAIN_MODULE + "user_admin=\"root\";",
        AUTHORIZER,
        "KAFKA_SUPER_USERS=User:ANONYMOUS",
        "KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true");
    Admin superuser = admin("PLAINTEXT");
    Admin named = plain("SASL_PLAINTEXT", "admin", "root");
    create(named, "free").get();
    allow(superuser, "carol", "team-");
    var cluster =
        new AclBinding(
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
            new AccessControlEntry("User:carol", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    superuser.createAcls(List.of(cluster)).all().get();
    assertFails(TopicAuthorizationException.class, create(named, "team-a"));
    create(named, "other").get();
    create(superuser, "team-a").get();
  }

  @Test
  void theImagesStoresGiveMutualTlsBesidePlaintext() throws Exception {
    Path secrets = Files.createDirectories(dir.resolve("etc/kafka/secrets"));
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    new TestStore("JKS")
        .trust(ca)
        .key(ca.issue("broker", 1), "for-key")
        .write(secrets.resolve("own.jks"), "for-store");
    Path trust = new TestStore("PKCS12").trust(ca).write(secrets.resolve("trust.p12"), "for-store");
    Path alice =
        new TestStore("JKS")
            .key(ca.issue("Alice", 1), "mine")
            .write(dir.resolve("alice.jks"), "mine");
    Files.writeString(secrets.resolve("store"), "for-store\n");
    Files.writeString(secrets.resolve("key"), "for-key\n");
    startWithVariables(
        "KAFKA_LISTENERS=SSL://:0,SSL-OPTIONAL://:0,PLAINTEXT://:0",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SSL-OPTIONAL:SSL",
        "KAFKA_SSL_KEYSTORE_FILENAME=own.jks",
        "KAFKA_SSL_KEYSTORE_CREDENTIALS=store",
        "KAFKA_SSL_KEY_CREDENTIALS=key",
        "KAFKA_SSL_TRUSTSTORE_FILENAME=trust.p12",
        "KAFKA_SSL_TRUSTSTORE_CREDENTIALS=store",
        "KAFKA_SSL_CLIENT_AUTH=required",
        "KAFKA_LISTENER_NAME_SSL___OPTIONAL_SSL_CLIENT_AUTH=requested",
        "KAFKA_SSL_PRINCIPAL_MAPPING_RULES=RULE:^CN=(.*)$/$1/L,DEFAULT",
        AUTHORIZER,
        "KAFKA_SUPER_USERS=User:alice");
    List<String> tls =
        List.of(
            "security.protocol", "SSL",
            // With TLS 1.3 the handshake ends before the server rejects a client.
            "ssl.protocol", "TLSv1.2",
            "ssl.enabled.protocols", "TLSv1.2",
            "ssl.truststore.location", "" + trust,
            "ssl.truststore.password", "for-store");
    List<String> mutual = new ArrayList<>(tls);
    mutual.addAll(List.of("ssl.keystore.location", "" + alice, "ssl.keystore.password", "mine"));
    create(admin("SSL", mutual.toArray(String[]::new)), "a").get();
    create(admin("SSL-OPTIONAL", mutual.toArray(String[]::new)), "b").get();
    assertFails(
        SslAuthenticationException.class, create(admin("SSL", tls.toArray(String[]::new)), "c"));
    assertFails(
        TopicAuthorizationException.class,
        create(admin("SSL-OPTIONAL", tls.toArray(String[]::new)), "c"));
    assertFails(TopicAuthorizationException.class, create(admin("PLAINTEXT"), "c"));
    Tls own = Tls.trusting(trust, "for-store").withKeyStore(alice, "mine");
    assertEquals(2, nativeTopicCount(engine.portOf("SSL"), Optional.of(own)));
  }

  @Test
  void topicDefaultsAndStartupTopicsComeFromTheVariables() throws Exception {
    startWithVariables(
        "KAFKA_LISTENERS=PLAINTEXT://:0",
        "KAFKA_LOG_CLEANUP_POLICY=compact",
        "KAFKA_CREATE_TOPICS=a:3:1,b:2:1:delete");
    Admin admin = admin("PLAINTEXT");
    assertEquals(
        "compact", config(admin, ConfigResource.Type.TOPIC, "a").get("cleanup.policy").value());
    assertEquals(
        "delete", config(admin, ConfigResource.Type.TOPIC, "b").get("cleanup.policy").value());
    assertEquals(
        "604800000", config(admin, ConfigResource.Type.TOPIC, "b").get("retention.ms").value());
  }

  @Test
  void startupTopicsAreCreatedOnceAndThenLeftAlone() throws Exception {
    start(
        "topics",
        "a:3:retention.ms=1h:cleanup.policy=compact,delete, b",
        "kafka.default-partitions",
        "2");
    start("topics", "a:5:retention.ms=2h; c");
    Admin admin = admin("PLAINTEXT");
    assertEquals(Set.of("a", "b", "c"), admin.listTopics().names().get());
    var topics = admin.describeTopics(List.of("a", "b")).allTopicNames().get();
    assertEquals(3, topics.get("a").partitions().size());
    assertEquals(2, topics.get("b").partitions().size());
    Config config = config(admin, ConfigResource.Type.TOPIC, "a");
    assertEquals("3600000", config.get("retention.ms").value());
    assertEquals("compact,delete", config.get("cleanup.policy").value());
  }

  @Test
  void startupTopicsThatDifferGetAWarningThatNamesApply() throws Exception {
    start("topics", "orders:3, logs:1:retention.ms=1h, same:2:retention.ms=1h, uncounted:4");
    try (var log = new LogLines(Engine.class.getName())) {
      start(
          "topics",
          "orders:6, logs:1:retention.ms=2h, same:2:retention.ms=60m:cleanup.policy=delete, uncounted");
      List<String> warnings =
          log.lines().stream().filter(line -> line.contains("minikafka apply")).toList();
      assertEquals(2, warnings.size(), log.lines()::toString);
      assertTrue(
          warnings.get(0).contains("'orders' has 3 partitions instead of 6"), warnings::toString);
      assertTrue(
          warnings.get(1).contains("'logs' has retention.ms=3600000 instead of 7200000"),
          warnings::toString);
    }
  }
}
