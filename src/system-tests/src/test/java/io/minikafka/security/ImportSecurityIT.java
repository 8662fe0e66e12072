package io.minikafka.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.cli.importer.ImportRun;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Quotas;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(90)
class ImportSecurityIT {
  private static final String ODD_PASSWORD = "a \"quoted\\\" ; pass";

  @TempDir Path dir;

  private EmbeddedBroker secured(String name, String password, String... settings)
      throws IOException {
    Path file = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    var all = Stream.of("security.enabled", "true", "security.admin-password-file", "" + file);
    var broker =
        EmbeddedBroker.start(
            dir.resolve(name), Stream.concat(all, Stream.of(settings)).toArray(String[]::new));
    TestAcls.done(
        broker
            .controls()
            .security()
            .users()
            .create(Caller.BROKER, "alice", password, false)
            .join());
    return broker;
  }

  private static void grant(EmbeddedBroker broker, Stream<String> permissions) {
    TestAcls.set(
        broker.controls().security(),
        permissions.map("allow alice "::concat).toArray(String[]::new));
  }

  @Test
  void anImportAppendNeedsWriteAlterAndDelete() throws IOException {
    try (EmbeddedBroker broker = secured("data", TestAcls.PASSWORD);
        KafkaWire wire = KafkaWire.login(broker.port(), "alice")) {
      var request =
          DataRequests.create(broker, "t", 1).produce(ImportRange.ACKS, MemoryRecords.EMPTY);
      var partition = request.topicData().iterator().next().partitionData().getFirst();
      partition
          .unknownTaggedFields()
          .add(new RawTaggedField(ImportRange.TAG, new ImportRange(0, 5, 5, 0).encode()));
      for (String lacking : List.of("write", "alter", "delete", "none")) {
        var granted = Stream.of("write", "alter", "delete").filter(one -> !one.equals(lacking));
        grant(broker, granted.map(operation -> operation + " topic t"));
        assertEquals(
            lacking.equals("none") ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED,
            DataRequests.error(wire.call(request, 13)));
      }
    }
  }

  @Test
  void aclsQuotasAndUsersAreCopiedListedOrSkipped() throws Exception {
    try (EmbeddedBroker source = secured("source", TestAcls.PASSWORD);
        EmbeddedBroker target = secured("target", TestAcls.PASSWORD);
        EmbeddedBroker open = EmbeddedBroker.start(dir.resolve("open"))) {
      source.createTopic("t", 1, "retention.bytes", "100");
      try (KafkaWire wire = KafkaWire.login(source.port(), "admin")) {
        wire.call(
            new DataRequests("t", Uuid.ZERO_UUID).produce(-1, DataRequests.batch("none", "a")), 11);
      }
      var security = source.controls().security();
      TestAcls.done(security.users().create(Caller.BROKER, "bob", "x", false).join());
      var rate = new Quotas.Change(Optional.of("bob"), OptionalLong.of(5000), OptionalLong.empty());
      TestAcls.done(security.quotas().alter(Caller.BROKER, rate, false).join());
      TestAcls.set(
          security,
          "allow alice read topic t",
          "allow alice describe-configs topic t",
          "allow CN=web write topic t...",
          "allow bob read topic other",
          "deny bob write topic other ::1");
      grant(target, Stream.of("all topic t"));

      // Neither side lets alice describe the cluster.
      run("alice", source, target)
          .expect(1, "cannot list the acls", "cannot list the quotas", "cannot list the users");
      run("alice", source, target, "--skip", "acls,quotas,users").expect(0, "raised from 100");
      run("admin", source, open, "--skip", "quotas,users")
          .expect(1, "cannot compare the source's 4 ACLs", "1 problem");
      run("admin", source, target)
          .expect(
              1, "lacks 4 ACLs", "producer_byte_rate of user bob", "create' for bob\n", "CN=web");
      run("admin", source, target, "--copy", "acls,quotas", "--dry-run").expect(1, "1 problem");
      run("admin", source, target, "--copy", "acls,quotas", "--verify").expect(1, "3 problems");
      run("admin", source, target, "--copy", "acls,quotas", "--skip", "users").expect(0);
      run("admin", source, target, "--verify").expect(1, "1 problem");

      var copy = target.controls().security();
      assertEquals(security.quotas().list(), copy.quotas().list());
      assertEquals(5, TestAcls.done(copy.authorizer()).list().size());
      TestAcls.done(copy.users().create(Caller.BROKER, "bob", "y", false).join());
      run("admin", source, target, "--verify").expect(0);
    }
  }

  @Test
  void aclsOfGroupsAreCopiedAlsoToDataOfAnOldFormat() throws Exception {
    Path old = Files.createDirectory(dir.resolve("target"));
    EmbeddedBroker.unpackFixture("v5/clean.tar.gz", old);
    try (EmbeddedBroker source = secured("source", TestAcls.PASSWORD);
        EmbeddedBroker target =
            EmbeddedBroker.start(
                old,
                "security.enabled",
                "true",
                "security.admin-password-file",
                "" + dir.resolve("password"))) {
      source.createTopic("t", 1);
      Security security = source.controls().security();
      TestAcls.set(
          security,
          "allow * read topic t",
          "allow Group:pay write topic t",
          "deny Group:temps read topic t");
      Authorizer copy = TestAcls.done(target.controls().security().authorizer());

      run("admin", source, target, "--copy", "acls")
          .expect(0, "members cannot be copied", "Group:pay; Group:temps");
      assertEquals(TestAcls.done(security.authorizer()).list(), copy.list());
    }
  }

  /** Kafka accepts these ACLs. The source gets them without validation. */
  @ParameterizedTest
  @CsvSource({
    "*, 127.0.0.0/8, secret, The host is",
    "*, *, secret*, The resource name is",
    "'', *, secret, The principal is"
  })
  void aRefusedDenyStopsAllAcls(String user, String host, String topic, String why)
      throws Exception {
    try (EmbeddedBroker source = secured("source", TestAcls.PASSWORD);
        EmbeddedBroker target = secured("target", TestAcls.PASSWORD)) {
      fill(source, new Acl(user, host, Operation.READ, ResourceType.TOPIC, topic, false, true));
      String named = "ACL deny User:%s to read topic %s".formatted(user, topic);

      run("admin", source, target, "--copy", "acls").expect(1, named, why);
      assertEquals(List.of(), authorizer(target).list());
      run("admin", source, target, "--copy", "acls", "--dry-run")
          .expect(1, named, why, "no ACL is copied");
      run("admin", source, target, "--skip", "acls").expect(0);
    }
  }

  @Test
  void aRefusedAllowIsReportedAndTheOthersAreCopied() throws Exception {
    try (EmbeddedBroker source = secured("source", TestAcls.PASSWORD);
        EmbeddedBroker target = secured("target", TestAcls.PASSWORD)) {
      fill(
          source,
          new Acl("*", "127.0.0.0/8", Operation.READ, ResourceType.TOPIC, "t", false, false));
      String named = "ACL allow User:* to read topic t from 127.0.0.0/8";

      run("admin", source, target, "--copy", "acls", "--dry-run").expect(1, named, "1 problem");
      assertEquals(List.of(), authorizer(target).list());
      for (int run = 0; run < 2; run++) {
        run("admin", source, target, "--copy", "acls").expect(1, named, "1 problem");
        assertEquals(2, authorizer(target).list().size());
      }
    }
  }

  private static void fill(EmbeddedBroker source, Acl invalid) {
    source.createTopic("t", 1);
    TestAcls.set(
        source.controls().security(), "allow alice read topic *", "deny Group:temps read topic t");
    TestAcls.done(authorizer(source).create(Caller.BROKER, List.of(invalid), false).join());
  }

  private static Authorizer authorizer(EmbeddedBroker broker) {
    return TestAcls.done(broker.controls().security().authorizer());
  }

  private ImportRun run(String user, EmbeddedBroker from, EmbeddedBroker to, String... options)
      throws IOException {
    String login =
        """
        consumer.security.protocol=SASL_PLAINTEXT
        consumer.sasl.mechanism=SCRAM-SHA-256
        consumer.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule \\
          required username="%s" password="%s";
        """
            .formatted(user, TestAcls.PASSWORD);
    Path file = Files.writeString(dir.resolve("login"), login);
    List<String> words = new ArrayList<>(List.of("--pattern", "t", "--from-config", "" + file));
    if (to.controls().security().authorizer() instanceof Result.Done) {
      words.addAll(List.of("--user", user, "--password-file", "" + dir.resolve("password")));
    }
    words.addAll(List.of(options));
    return new ImportRun(from.address(), to.address(), words.toArray(String[]::new));
  }

  /** Continues an embedded broker's directory in a process, which can speak TLS. */
  private BrokerProcess withTls(String name, TestCertificate server) throws Exception {
    return BrokerProcess.launch(
        dir.resolve(name),
        "-Dminikafka.security.enabled=true",
        "-Dminikafka.security.admin-password-file=" + dir.resolve("password"),
        "-Dminikafka.tls.cert-file=" + server.cert(),
        "-Dminikafka.tls.key-file=" + server.key());
  }

  @Test
  @Interop
  void bothSidesUseTlsAndTheSourceNeedsOnlyReadAccess() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate server = ca.issue("server", 1);
    try (EmbeddedBroker source = secured("source", TestAcls.PASSWORD);
        EmbeddedBroker target = secured("target", ODD_PASSWORD);
        KafkaWire wire = KafkaWire.login(source.port(), "admin")) {
      wire.call(
          DataRequests.create(source, "t", 1).produce(-1, DataRequests.batch("none", "a")), 13);
      grant(source, Stream.of("read topic t", "describe-configs topic t", "describe group *"));
      grant(target, Stream.of("all topic t", "read group *"));
    }
    try (BrokerProcess source = withTls("source", server);
        BrokerProcess target = withTls("target", server)) {
      String from = "127.0.0.1:" + source.port();
      String to = "127.0.0.1:" + target.port();
      String properties =
          String.join(
              " \r\n",
              "security.protocol = SASL_SSL",
              "bootstrap.servers=" + to,
              "group.id=g",
              "enable.auto.commit=true",
              "allow.auto.create.topics=true",
              "ssl.truststore.type=PEM",
              "ssl.truststore.location=" + ca.cert(),
              "sasl.mechanism=PLAIN",
              "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required"
                  + " \\\r\n  username=\"alice\" password=\"%s\";");
      Path file = dir.resolve("client.properties");
      Path password = Files.writeString(dir.resolve("odd"), ODD_PASSWORD);
      String[] options =
          "--timeout 20 --skip acls,quotas,users --from-config %s --ca-file %s --user alice --password-file %s"
              .formatted(file, ca.cert(), password)
              .split(" ", -1);

      Files.writeString(file, properties.formatted("wrong"));
      new ImportRun(from, to, options).expect(1, "log in to the source");
      Files.writeString(file, properties.formatted(TestAcls.PASSWORD), UTF_16);
      new ImportRun(from, to, options).expect(0, "copied 1 record");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.mechanism=PLAIN, but not security.protocol",
    "sasl.username=alice, a setting of librdkafka",
    "security.protocol=TLS, Invalid value TLS",
    "security.protocol=SASL_SSL;sasl.mechanism=plain, must be a name such as PLAIN",
    "ssl.keystore.location=C:\\users, write a backslash as"
  })
  void aMistakeInThePropertiesIsNamedBeforeConnecting(String lines, String error)
      throws IOException {
    Path file = Files.writeString(dir.resolve("client.properties"), lines.replace(';', '\n'));
    String unused = "127.0.0.1:" + FreePorts.next();
    new ImportRun(unused, unused, "--from-config", "" + file).expect(1, file.toString(), error);
  }

  @Test
  void theTargetCanRequireAToken() throws Exception {
    try (TestIssuer issuer = new TestIssuer();
        EmbeddedBroker source = EmbeddedBroker.start(dir.resolve("source"));
        EmbeddedBroker target =
            secured(
                "target",
                TestAcls.PASSWORD,
                "security.oauth-jwks-url",
                issuer.url("/jwks"),
                "security.oauth-issuer",
                TestKey.ISSUER,
                "security.oauth-audience",
                TestKey.AUDIENCE)) {
      source.createTopic("t", 1);
      grant(target, Stream.of("all topic t"));
      Path token = Files.writeString(dir.resolve("token"), issuer.token("alice"));
      new ImportRun(source.address(), target.address(), "--token-file", "" + token)
          .expect(0, "t 1 0 0");
    }
  }
}
