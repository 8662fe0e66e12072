package io.minikafka.app.kafkaenv;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.topic.SettingKey;
import io.vertx.core.http.ClientAuth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaEnvTest {
  private static final String MODULE =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  /** Abbreviations for the tables. */
  private static final Map<String, String> SHORT =
      Map.of(
          "(sasl)",
          "LISTENERS=SASL_PLAINTEXT://:1 & SASL_ENABLED_MECHANISMS=PLAIN",
          "(jaas)",
          "LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=" + MODULE,
          "(tls)",
          "LISTENERS=SSL://:1 & SSL_KEYSTORE_LOCATION=/k & SSL_KEYSTORE_PASSWORD=hunter2",
          "(oauth)",
          "LISTENERS=SASL_PLAINTEXT://:1 & SASL_ENABLED_MECHANISMS=OAUTHBEARER"
              + " & SASL_OAUTHBEARER_JWKS_ENDPOINT_URL=file:///keys & SASL_OAUTHBEARER_EXPECTED_ISSUER=i");

  @TempDir Path root;

  private static Map<String, String> pairs(String text) {
    String expanded = text;
    for (var one : SHORT.entrySet()) {
      expanded = expanded.replace(one.getKey(), one.getValue());
    }
    Map<String, String> pairs = new HashMap<>();
    for (String pair : expanded.split(" & ", -1)) {
      String[] parts = pair.split("=", 2);
      pairs.put(parts[0].strip(), parts[1]);
    }
    return pairs;
  }

  /** Upper-case names get the prefix KAFKA_; the others are explicit settings. */
  private KafkaEnv translate(String text) {
    Map<String, String> given = pairs(text);
    Map<String, String> environment = new HashMap<>();
    given.forEach((name, value) -> {
      if (Character.isUpperCase(name.charAt(0))) {
        environment.put(name.equals("CLUSTER_ID") ? name : "KAFKA_" + name, value);
      }
    });
    return KafkaEnv.of(
        environment, root, name -> Optional.ofNullable(given.get(name.replace("minikafka.", ""))));
  }

  /** An empty expected value means that the setting is not derived. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          NODE_ID= | port=9092 & advertised-host=localhost & log.retention-ms=604800000 & log.max-message-bytes=1048588 & cluster-id=5L6g3nShT-eMCtK--X86sw & quarkus.http.host=0.0.0.0 & security.enabled=
          ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092 & SASL_ENABLED_MECHANISMS=PLAIN | host=0.0.0.0 & port=29092 & security.enabled=
          LISTENERS=CONTROLLER://:3,B://:2,TC-0://kafka:4,PLAINTEXT://:9092 & LISTENER_SECURITY_PROTOCOL_MAP=B:PLAINTEXT, TC-0:plaintext & ADVERTISED_LISTENERS=PLAINTEXT://localhost:32768,B://c0ffee:2 | listener-name=PLAINTEXT & port=9092 & advertised-port=32768 & listeners=B://0.0.0.0:2,TC-0://kafka:4 & advertised-listeners=B://c0ffee:2 & kafka.advertise-loopback=false
          LISTENERS="q://:1, plaintext://[::1]:0," & CONTROLLER_LISTENER_NAMES=Q | host=::1 & port=0 & listeners= & advertised-host= & quarkus.http.host=127.0.0.1
          ADVERTISED_LISTENERS=PLAINTEXT://:5 | advertised-host=0.0.0.0 & advertised-port=5
          PORT=tcp://192.0.2.1:9092 & SERVICE_HOST=192.0.2.1 & PORT_9092_TCP_PORT=9092 | port=9092
          PORT=7 & ADVERTISED_HOST_NAME=kafka | port=7 & advertised-host=kafka & advertised-port=0
          CFG_NUM_PARTITIONS=4 & AUTO_CREATE_TOPICS_ENABLE='FALSE' | kafka.default-partitions=4 & kafka.auto-create-topics=false
          DELETE_TOPIC_ENABLE=false | delete-topic-enable=false
          LOG_RETENTION_HOURS=1 | log.retention-ms=3600000
          LOG_RETENTION_HOURS=1 & LOG_RETENTION_MINUTES=2 | log.retention-ms=120000
          LOG_RETENTION_HOURS=1 & LOG_RETENTION_MINUTES=2 & LOG_RETENTION_MS=3 | log.retention-ms=3
          LOG_RETENTION_HOURS=-1 & LOG_ROLL_HOURS=2 & CONNECTIONS_MAX_IDLE_MS=-1 | log.retention-ms=-1 & log.segment-ms=7200000 & net.idle-timeout-ms=0
          MESSAGE_MAX_BYTES=200000000 & GROUP_INITIAL_REBALANCE_DELAY_MS=0 | log.max-message-bytes=62914560 & group.join-window-ms=0
          BROKER_ID=0 & CLUSTER_ID=abc & LOG_DIRS=/a,/b | node-id=0 & cluster-id=abc & data-dir=/a
          BROKER_ID=-1 & cluster.peers=s1 & CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1 | node-id= & cluster-id= & quarkus.http.host=
          LISTENERS=PLAINTEXT://:1,B://0.0.0.0:2 & LISTENER_SECURITY_PROTOCOL_MAP=B:PLAINTEXT & host=::1 & port=3 | host= & port= & listeners=B://:2 & quarkus.http.host=
          LISTENERS=PLAINTEXT://:1 & security.enabled=true | listener-protocols=PLAINTEXT:SASL_PLAINTEXT & security.acl-mode=
          (sasl) & (jaas)user_a="hunter2"; | security.enabled=true & security.acl-mode=off & quarkus.http.host=127.0.0.1
          (sasl) & (jaas)user_a="hunter2"; & security.enabled=true | security.acl-mode=
          AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer & SUPER_USERS=User:a;User:b | security.enabled=true & security.acl-mode= & security.super-users=User:a;User:b & listener-protocols=PLAINTEXT:PLAINTEXT
          (tls) & SSL_TRUSTSTORE_LOCATION=/t & SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=https & SSL_KEYSTORE_TYPE=JKS | tls.cert-file=/k & tls.client-ca-file= & security.enabled=
          GROUP_SHARE_DELIVERY_COUNT_LIMIT=10 & GROUP_SHARE_RECORD_LOCK_DURATION_MS=60000 & GROUP_CONSUMER_SESSION_TIMEOUT_MS=9000 | group.defaults=share.record.lock.duration.ms=60000,share.delivery.count.limit=10 & kafka.consumer-session-ms=9000
          MESSAGE_MAX_BYTES=10000000 & SOCKET_REQUEST_MAX_BYTES=10000000 | net.max-frame-bytes=10004096
          SOCKET_REQUEST_MAX_BYTES=2000000 & log.max-message-bytes=3000000 | net.max-frame-bytes=3004096
          (sasl) & (jaas)user_a="hunter2"; & CONNECTIONS_MAX_REAUTH_MS=1000 | security.max-reauth-ms=1000
          (sasl) & (jaas)user_a="hunter2"; & CONNECTIONS_MAX_REAUTH_MS=0 | security.max-reauth-ms=
          (sasl),SCRAM-SHA-512 & (jaas)user_a="hunter2"; & LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___512_CONNECTIONS_MAX_REAUTH_MS=7 | security.max-reauth-ms=7
          (oauth) & SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE=true | security.oauth-allow-unverified-audience=true & security.oauth-audience=
          (oauth) & SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE=true & SASL_OAUTHBEARER_EXPECTED_AUDIENCE=a | security.oauth-allow-unverified-audience= & security.oauth-audience=a
          SSL_KEYSTORE_LOCATION=/k & SSL_CIPHER_SUITES=x | tls.cert-file=
          (oauth) & LISTENER_NAME_SASL__PLAINTEXT_OAUTHBEARER_SASL_OAUTHBEARER_EXPECTED_AUDIENCE=a & SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS=5 | security.oauth-jwks-url=file:///keys & security.oauth-audience=a & security.oauth-clock-skew-ms=5000
          """)
  void derivesSettings(String variables, String expected) {
    KafkaEnv env = translate(variables);
    pairs(expected)
        .forEach((name, value) ->
            assertEquals(
                value,
                env.settings()
                    .getOrDefault(name.startsWith("quarkus") ? name : "minikafka." + name, ""),
                name));
    assertFalse(env.toString().contains("hunter2"), env::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          LISTENERS=localhost:9092 | KAFKA_LISTENERS has "localhost:9092"
          LISTENERS=A://:1 | KAFKA_LISTENER_SECURITY_PROTOCOL_MAP has no protocol for A
          LISTENERS=PLAINTEXT://:1,PLAINTEXT://:2 | PLAINTEXT twice
          LISTENERS=PLAINTEXT://:1 & ADVERTISED_LISTENERS=SSL://h:1 | has SSL, which is not in KAFKA_LISTENERS
          LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:SASL | NAME:PROTOCOL
          PROCESS_ROLES=controller | remove this node
          CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1,3@c:1 | names 3 nodes
          INITIAL_CONTROLLERS=0@a:1:x,1@b:1:y | names 2 nodes
          ZOOKEEPER_CONNECT=z & OFFSETS_TOPIC_REPLICATION_FACTOR=3 | KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR needs 3 brokers
          CFG_PROCESS_ROLES=broker & CFG_CONTROLLER_QUORUM_VOTERS=1@c:1 & CFG_MIN_INSYNC_REPLICAS=2 | KAFKA_CFG_MIN_INSYNC_REPLICAS needs 2 brokers
          GROUP_SHARE_DELIVERY_COUNT_LIMIT=1 | KAFKA_GROUP_SHARE_DELIVERY_COUNT_LIMIT is "1", must be 2 to 25
          NUM_PARTITIONS=3 # more | KAFKA_NUM_PARTITIONS is "3 # more"
          NUM_PARTITIONS=1 & CFG_NUM_PARTITIONS=2 | different values
          AUTO_CREATE_TOPICS_ENABLE=no | true or false
          LOG_CLEANUP_POLICY=compacted | KAFKA_LOG_CLEANUP_POLICY is invalid
          CREATE_TOPIC_POLICY_CLASS_NAME=x | cannot honour
          AUTHORIZER_CLASS_NAME=org.example.Authorizer | KAFKA_AUTHORIZER_CLASS_NAME
          PRINCIPAL_BUILDER_CLASS=org.example.Builder | cannot honour
          CFG_LISTENERS=SASL_PLAINTEXT://:1 | KAFKA_SASL_ENABLED_MECHANISMS
          (sasl),GSSAPI | KAFKA_SASL_ENABLED_MECHANISMS
          (sasl) | KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG has no
          (sasl) & OPTS=-Djava.security.auth.login.config=/absent | does not exist
          (sasl) & (jaas)user_a="hunter2" | expected an option or ';' in line 1
          (sasl) & (jaas)user_a=my hunter2; | expected '=' in line 1
          (sasl) & (jaas)user_ANONYMOUS="hunter2"; | reserved
          (sasl) & (jaas)user_a="${env:hunter2}"; & CONFIG_PROVIDERS=env | config provider
          (sasl) & (jaas)user_a="hunter2"; & CONNECTIONS_MAX_REAUTH_MS=soon | a whole number
          (sasl) & (jaas)user_a="hunter2"; & LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS=x | cannot honour
          (sasl) & (jaas)user_a="hunter2"; & listener-protocols=B:SSL | must name SASL_PLAINTEXT
          (oauth) | EXPECTED_AUDIENCE must be set
          LISTENERS=SSL://:1 | needs KAFKA_SSL_KEYSTORE_LOCATION
          LISTENERS=SSL://:1 & SSL_KEYSTORE_FILENAME=k & SSL_KEYSTORE_CREDENTIALS=hunter2 | must name a file
          (tls) & SSL_CLIENT_AUTH=required | needs KAFKA_SSL_TRUSTSTORE_LOCATION
          (tls) & SSL_CLIENT_AUTH=true | required, requested or none
          (tls) & SSL_CIPHER_SUITES=x | cannot honour
          (tls) & SSL_KEYSTORE_KEY=hunter2 | cannot honour
          (tls) & SSL_ENABLED_PROTOCOLS=TLSv1.3 | cannot honour
          (tls) & SSL_CLIENT_AUTH=required & SSL_TRUSTSTORE_LOCATION=/t & SSL_PRINCIPAL_MAPPING_RULES=CN | RULE:
          (tls) & LISTENERS=SSL://:1,B://:2 & LISTENER_SECURITY_PROTOCOL_MAP=B:SSL & LISTENER_NAME_B_SSL_KEYSTORE_LOCATION=/b | one keystore for all
          """)
  void refusesWhatItCannotHonour(String variables, String expected) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> translate(variables)).getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("hunter2"), message);
  }

  @Test
  void anErrorDoesNotQuoteVariablesThatRanIntoAValue() {
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> translate("NODE_ID=1\rKAFKA_SSL_KEY_PASSWORD=hunter2"));
    assertEquals("KAFKA_NODE_ID is \"1...\", must be a whole number", refused.getMessage());
  }

  @Test
  void oneLineNamesTheIgnoredVariablesWithoutTheirValues() {
    assertEquals(
        List.of(
            "Ignoring Kafka settings that have no meaning here: KAFKA_JMX_PORT, KAFKA_SSL_KEY_PASSWORD"),
        translate("JMX_PORT=1 & SSL_KEY_PASSWORD=hunter2 & NODE_ID=2 & SERVICE_PORT=9092")
            .warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ZOOKEEPER_CONNECT=z | KAFKA_ZOOKEEPER_CONNECT
          ZOOKEEPER_CONNECT=z & OFFSETS_TOPIC_REPLICATION_FACTOR=1 & DEFAULT_REPLICATION_FACTOR=3 | KAFKA_ZOOKEEPER_CONNECT and KAFKA_DEFAULT_REPLICATION_FACTOR
          PROCESS_ROLES=broker & CONTROLLER_QUORUM_VOTERS=1@c:1 | KAFKA_PROCESS_ROLES
          PROCESS_ROLES=broker,controller & CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=first:9093 | KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS
          PROCESS_ROLES=broker,controller & OFFSETS_TOPIC_REPLICATION_FACTOR=3 | KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR
          PROCESS_ROLES=broker,controller & CONTROLLER_QUORUM_VOTERS=1@kafka:1 & OFFSETS_TOPIC_REPLICATION_FACTOR=1 |
          PROCESS_ROLES=broker,controller & CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:9093 |
          ZOOKEEPER_CONNECT=z & OFFSETS_TOPIC_REPLICATION_FACTOR=3 & cluster.peers=s1 |
          """)
  void warnsIfTheBrokerMayBeOneOfSeveral(String variables, @Nullable String named) {
    assertEquals(
        named == null
            ? List.of()
            : List.of("This broker runs alone and joins no cluster, despite " + named),
        translate(variables).warnings().stream()
            .filter(line -> !line.startsWith("Ignoring"))
            .map(line -> line.substring(0, line.indexOf(". ")))
            .toList());
  }

  @Test
  void saysWhenASettingReplacesTheGroupVariables() {
    assertEquals(
        List.of(
            "Ignoring KAFKA_GROUP_SHARE_DELIVERY_COUNT_LIMIT, because minikafka.group.defaults is set"),
        translate("GROUP_SHARE_DELIVERY_COUNT_LIMIT=9 & group.defaults=x").warnings());
  }

  @Test
  void readsEveryPropertyThatDescribeConfigsAttributesToASetting() throws Exception {
    Map<String, String> environment = new HashMap<>();
    try (var broker = EmbeddedBroker.start(root.resolve("data"));
        Admin admin = broker.admin()) {
      var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
      var options = new DescribeConfigsOptions().includeDocumentation(true);
      for (ConfigEntry config :
          admin.describeConfigs(List.of(node), options).all().get().get(node).entries()) {
        if (config.documentation().matches("Set by minikafka\\.(?!security|tls).*")) {
          environment.put(variable(config.name()), config.value());
        }
      }
    }
    assertTrue(environment.size() > 20, environment::toString);
    assertEquals(List.of(), KafkaEnv.of(environment, root, _ -> Optional.empty()).warnings());
  }

  @Test
  void readsTheBrokerPropertyOfEveryGroupAndTopicConfigWithAnEffect() {
    Map<String, String> environment = new HashMap<>();
    for (GroupConfigKey key : GroupConfigKey.values()) {
      GroupConfig.brokerName(key).ifPresent(n -> environment.put(variable(n), key.byDefault()));
    }
    for (SettingKey key : SettingKey.values()) {
      String value =
          key.choices().isEmpty() ? "" + Math.max(1, key.staticMin()) : key.choices().getFirst();
      key.brokerConfig()
          .filter(_ -> key.hasEffect())
          .ifPresent(name -> environment.put(variable(name), value));
    }
    assertEquals(List.of(), KafkaEnv.of(environment, root, _ -> Optional.empty()).warnings());
  }

  private static String variable(String property) {
    return "KAFKA_" + property.toUpperCase(Locale.ROOT).replace('.', '_');
  }

  private KafkaEnv withVolumeAt(String mountPoint, String... more) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"),
        "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 /bitnami %s rw - ext4 /dev/sda1 rw\n"
            .formatted(mountPoint));
    var environment = new HashMap<>(Map.of("MINIKAFKA_DEFAULT_DATA_DIR", "/var/lib/kafka/data"));
    Stream.of(more).forEach(pair -> environment.putAll(pairs(pair)));
    return KafkaEnv.of(environment, root, _ -> Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "/mine /var/lib/kafka, /docker/volumes/ID/_data, /var/lib/kafka/data, true",
    "/ /var/lib/kafka, /containerd/containers/ID/volumes/ID, /var/lib/kafka/data, true",
    "/mine /var/lib/kafka, /docker/volumes/ID/_data, /srv/events, false",
    "/mine /var/lib/kafka, /docker/volumes/events/_data, /var/lib/kafka/data, false",
    "/docker/volumes/ID/_data /var/lib/kafka, /docker/volumes/ID/_data, /var/lib/kafka/data, false",
    "/mine /etc/kafka, /docker/volumes/ID/_data, /var/lib/kafka/data, false"
  })
  void newDataMustNotGoToAnAnonymousVolumeThatHidesAnother(
      String outerMount, String volume, String directory, boolean refused) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"),
        """
        2 1 8:2 %s rw - ext4 /dev/sda2 rw
        3 2 8:1 %s /var/lib/kafka/data rw - ext4 /dev/sda1 rw
        """
            .formatted(outerMount, volume)
            .replace("ID", "0f".repeat(32)));
    var environment = Map.of("KAFKA_LOG_DIRS", directory);
    Supplier<KafkaEnv> start = () -> KafkaEnv.of(environment, root, _ -> Optional.empty());

    if (refused) {
      String error = assertThrows(IllegalArgumentException.class, start::get).getMessage();
      assertTrue(error.contains("mount your volume at /var/lib/kafka/data"), error);
      Files.createDirectories(root.resolve("var/lib/kafka/data/meta"));
    }
    assertEquals(directory, start.get().settings().get("minikafka.data-dir"));
  }

  @ParameterizedTest
  @CsvSource({
    "/bitnami, /bitnami/kafka/data",
    "/bitnami/kafka, /bitnami/kafka/data",
    "/bitnami/kafka/data, /bitnami/kafka/data",
    "/tmp/kraft-combined-logs, /tmp/kraft-combined-logs",
    "/bitnami/kafka/config,",
    "/tmp,"
  })
  void dataGoesToTheVolumeOfAKafkaImage(String mountPoint, @Nullable String expected)
      throws IOException {
    Files.createDirectories(root.resolve("bitnami/kafka/data"));
    assertEquals(expected, withVolumeAt(mountPoint).settings().get("minikafka.data-dir"));
    assertEquals(
        "/a", withVolumeAt(mountPoint, "KAFKA_LOG_DIRS=/a").settings().get("minikafka.data-dir"));
  }

  @Test
  void dataOutsideTheVolumeStaysInUseUntilItIsMoved() throws IOException {
    Path old = Files.createDirectories(root.resolve("var/lib/kafka/data/meta"));
    KafkaEnv before = withVolumeAt("/bitnami/kafka");
    assertNull(before.settings().get("minikafka.data-dir"));
    assertLinesMatch(
        List.of(".*move the contents of /var/lib/kafka/data to /bitnami/kafka/data"),
        before.warnings());

    Files.createDirectories(root.resolve("bitnami/kafka/data/meta"));
    var refused = assertThrows(IllegalArgumentException.class, () -> withVolumeAt("/bitnami"));
    assertTrue(refused.getMessage().startsWith("both /bitnami/kafka/data and /var/lib/kafka/data"));

    Files.delete(old);
    KafkaEnv after = withVolumeAt("/bitnami/kafka");
    assertEquals("/bitnami/kafka/data", after.settings().get("minikafka.data-dir"));
    assertEquals(List.of(), after.warnings());
  }

  @Test
  void onlyItsOwnVariableMakesASaslListenerAskForCertificates() {
    String common =
        "(tls) & LISTENERS=SASL_SSL://:1 & SASL_ENABLED_MECHANISMS=SCRAM-SHA-512 & SSL_TRUSTSTORE_LOCATION=/t & ";
    assertEquals(
        ClientAuth.NONE,
        translate(common + "SSL_CLIENT_AUTH=required")
            .security()
            .listeners()
            .get("SASL_SSL")
            .clientAuth());
    ListenerSecurity both =
        translate(common + "LISTENER_NAME_SASL__SSL_SSL_CLIENT_AUTH=required")
            .security()
            .listeners()
            .get("SASL_SSL");
    assertEquals(ClientAuth.REQUIRED, both.clientAuth());
    assertFalse(both.logins().certificates() || both.logins().anonymous());
  }

  @Test
  void readsAJaasFileAsEditorsSaveIt() throws IOException {
    String text =
        """
        // For ZooKeeper.
        Client { org.example.Digest required user_z="z"; };
        KafkaServer { %1$s user_general="g"; };
        sasl_plaintext.KafkaServer {
          /* user_old="x" */
          %1$s
          user_a = "p // # \\" 1"
          user_b.c-d=word;
        };
        """
            .formatted(MODULE);
    Path file = Files.writeString(root.resolve("jaas"), text.replace("\n", "\r\n"), UTF_16);
    assertEquals(
        Map.of("a", "p // # \" 1", "b.c-d", "word"),
        translate("(sasl) & OPTS=-Djava.security.auth.login.config=" + file).security().users());
  }

  @Test
  void readsAJaasVariableWithLineContinuations() {
    assertEquals(
        Map.of("a", "1", "b", "2"),
        translate("(sasl) & (jaas)\\\n  user_a=\"1\" \\\n  user_b=\"2\";\n").security().users());
  }

  @Test
  void variablesOverrideTheMountedFile() throws IOException {
    Path directory = Files.createDirectories(root.resolve("mnt/shared/config"));
    Files.writeString(directory.resolve("server.properties"), "node.id=5\nnum.partitions=6\n");
    Map<String, String> settings = translate("NODE_ID=7").settings();
    assertEquals("7", settings.get("minikafka.node-id"));
    assertEquals("6", settings.get("minikafka.kafka.default-partitions"));
  }

  @Test
  void refusesADirectoryWithKafkasData() throws IOException {
    assertEquals(Optional.empty(), translate("NODE_ID=1").dataError(root));
    Files.createFile(root.resolve("meta.properties"));
    assertTrue(translate("NODE_ID=1").dataError(root).orElseThrow().contains("minikafka import"));
  }
}
