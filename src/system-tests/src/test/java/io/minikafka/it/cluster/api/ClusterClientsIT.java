package io.minikafka.it.cluster.api;

import static io.minikafka.it.cluster.api.EchoClients.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients outlast the loss of a secured leader with its disk, however they address it. */
@OnCluster
class ClusterClientsIT {
  private static final String FIRST = "127.0.0.2";
  private static final String SECOND = "127.0.0.3";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final int port = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final List<Node> brokers = new ArrayList<>();

  @TempDir Path dir;
  private Path password;

  @BeforeEach
  void requireTools() throws Exception {
    TestTools.require("kcat");
    TestTools.require("grpcurl");
    password = Files.writeString(dir.resolve("password"), PASSWORD);
  }

  @AfterEach
  void stopBrokers() throws IOException {
    for (Node broker : brokers) {
      broker.close();
      System.out.printf("--- %s%n%s", broker, broker.output());
    }
  }

  /** As behind a load balancer: the brokers share a port, which only the leader opens. */
  @Test
  void allStateAndAllClientsSurviveBehindOneAddress() throws Exception {
    String data = FIRST + ":" + port;
    int otherHttpPort = FreePorts.next();
    String standby = FIRST + ":" + otherHttpPort;
    Node leader = startBroker(FIRST, httpPort);
    leader.awaitOutput(" serves: ");
    startBroker(FIRST, otherHttpPort).awaitOutput(" stands by: ");

    command(standby, "user create alice --new-password-file " + password);
    command(
        standby, "acl create alice --producer --consumer --topic echo- --group echo- --prefixed");
    command(standby, "quota set alice --produce 5MiB");
    Result forwarded = listTopics(List.of(), standby);
    assertEquals(0, forwarded.exitCode, forwarded.output);

    try (var clients = new EchoClients(dir, List.of(), data, data, "alice");
        Admin admin = Admin.create(KafkaEcho.config(data, "admin", PASSWORD));
        var producer = producer(data, "admin", Map.of("transactional.id", "billing"))) {
      clients.startKafkaJava();
      clients.startKcat();
      clients.startReleasedClient();
      clients.startCommandLine("cli", Node.launcher());
      var topic =
          new NewTopic(ORDERS.topic(), 1, (short) 1).configs(Map.of("retention.ms", "7777777"));
      admin.createTopics(List.of(topic)).all().get();
      admin
          .alterConsumerGroupOffsets("audit", Map.of(ORDERS, new OffsetAndMetadata(0)))
          .all()
          .get();
      clients.echo("before");
      producer.initTransactions();
      begin(producer, "committed");
      producer.commitTransaction();
      begin(producer, "aborted");
      producer.abortTransaction();
      begin(producer, "open");

      leader.wipe();
      clients.echo("during");
      producer.commitTransaction();
      clients.echo("after");

      assertEquals(List.of("committed", "open"), readCommitted(data));
      assertEquals(
          Map.of(ORDERS, new OffsetAndMetadata(0)),
          admin.listConsumerGroupOffsets("audit").partitionsToOffsetAndMetadata().get());
      assertTrue(command(standby, "topic describe orders --output json").contains("7777777"));
      assertTrue(command(standby, "quota list --output json").contains("" + (5 << 20)));
      assertTrue(listTopics(List.of(), standby).output.contains("\"orders\""));
      assertAliceMayNotWriteOrders(data);
    }
  }

  @Test
  void clientsTryBothAddressesOfOneName() throws Exception {
    Path hosts =
        Files.writeString(
            dir.resolve("hosts"), "%s brokers.test\n%s brokers.test\n".formatted(FIRST, SECOND));
    // The clients get their own mount namespace, so the machine's file stays as it is.
    List<String> withHosts =
        List.of(
            "unshare", "-rm", "sh", "-c", "mount --bind $0 /etc/hosts && exec \"$@\"", "" + hosts);
    assumeTrue(
        run(concat(List.of("env"), concat(withHosts, List.of("true")))).exitCode == 0,
        "no user namespaces");
    String[] flags = {
      "-Dminikafka.advertised-host=brokers.test", "-Dminikafka.kafka.advertise-loopback=false"
    };
    Node leader = startBroker(FIRST, httpPort, flags);
    leader.awaitOutput(" serves: ");
    startBroker(SECOND, httpPort, flags).awaitOutput(" stands by: ");

    try (var clients =
        new EchoClients(dir, withHosts, FIRST + ":" + port, "brokers.test:" + port, "admin")) {
      clients.startKafkaJava();
      clients.startKcat();
      clients.startCommandLine("cli", Node.launcher());
      clients.echo("before");
      leader.wipe();
      clients.echo("during");
      clients.echo("after");
      Result topics = listTopics(withHosts, "brokers.test:" + httpPort);
      assertTrue(topics.output.contains("echo-cli"), topics.output);
    }
  }

  /** The native client takes only one address. */
  @Test
  void kafkaClientsMoveBetweenSeparateAddresses() throws Exception {
    Node leader = startBroker(FIRST, httpPort, "-Dminikafka.node-id=1");
    leader.awaitOutput(" serves: ");
    startBroker(SECOND, httpPort, "-Dminikafka.node-id=2").awaitOutput(" stands by: ");

    String both = "%s:%d,%s:%d".formatted(FIRST, port, SECOND, port);
    try (var clients = new EchoClients(dir, List.of(), FIRST + ":" + port, both, "admin")) {
      clients.startKafkaJava();
      clients.startKcat();
      clients.echo("before");
      leader.wipe();
      clients.echo("during");
      clients.echo("after");
    }
  }

  private Node startBroker(String host, int ownHttpPort, String... flags) throws IOException {
    Path cache = dir.resolve("broker" + (brokers.size() + 1));
    SharedStorage.join(cache, dir);
    List<String> serve =
        List.of(
            Node.launcher(),
            "serve",
            "--host=" + host,
            "--port=" + port,
            "--http-port=" + ownHttpPort,
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password);
    brokers.add(new Node(cache, concat(serve, SharedStorage.flags(cache))));
    return brokers.getLast().start(flags);
  }

  private static KafkaProducer<String, String> producer(
      String servers, String user, Map<String, String> more) {
    Map<String, Object> config = KafkaEcho.config(servers, user, PASSWORD);
    config.putAll(more);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static void begin(KafkaProducer<String, String> producer, String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
  }

  private static List<String> readCommitted(String servers) throws Exception {
    Map<String, Object> config = KafkaEcho.config(servers, "admin", PASSWORD);
    config.put("isolation.level", "read_committed");
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(Set.of(ORDERS));
      consumer.seek(ORDERS, 0);
      Node.await(
          "the last transaction",
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            return values.contains("open");
          });
    }
    return values;
  }

  private static void assertAliceMayNotWriteOrders(String servers) {
    try (var alice = producer(servers, "alice", Map.of())) {
      var record = new ProducerRecord<String, String>(ORDERS.topic(), "forbidden");
      assertInstanceOf(
          TopicAuthorizationException.class,
          assertThrows(ExecutionException.class, () -> alice.send(record).get()).getCause());
    }
  }

  private String command(String admin, String line) throws Exception {
    String words = "%s --admin %s --user admin --password-file %s".formatted(line, admin, password);
    Result result = run(concat(List.of(Node.launcher()), List.of(words.split(" "))));
    assertEquals(0, result.exitCode, result.output);
    return result.output;
  }

  private static Result listTopics(List<String> wrapper, String admin) throws Exception {
    String login = Base64.getEncoder().encodeToString(("admin:" + PASSWORD).getBytes(UTF_8));
    List<String> grpcurl =
        List.of(
            "grpcurl",
            "-plaintext",
            "-H",
            "authorization: Basic " + login,
            admin,
            "minikafka.admin.v1.TopicService/List");
    return run(concat(wrapper, grpcurl));
  }

  private record Result(int exitCode, String output) {}

  private static Result run(List<String> command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
