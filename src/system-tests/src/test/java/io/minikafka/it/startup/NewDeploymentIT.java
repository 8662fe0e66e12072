package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings that are refused only when a broker would begin without data. */
@NullMarked
@Timeout(300)
class NewDeploymentIT {
  /** The images' variable. {@link DefaultHostIT} gives it their value, in a private network. */
  private static final String IMAGE = "MINIKAFKA_DEFAULT_HOST=127.0.0.1";

  private static final String HOST = "MINIKAFKA_HOST=127.0.0.1";
  private static final String OPEN = "must say who can connect";
  private static final String TYPO = "7d for days or 7ms";

  private final List<Node> brokers = new ArrayList<>();
  private final List<String> environment = new ArrayList<>(List.of("env"));
  private final Path dir;

  NewDeploymentIT(@TempDir Path dir) {
    this.dir = dir;
  }

  @AfterEach
  void stop() {
    brokers.forEach(Node::close);
  }

  @Test
  void theImageNeedsAHostUntilItHasData() throws Exception {
    start("data", IMAGE).assertRefused(1, OPEN);
    assertFalse(Files.exists(dir.resolve("data")));
    serves("data", IMAGE, HOST);
    serves("data", IMAGE);
  }

  @Test
  void refusedSecuritySettingsLeaveNoDataThatWouldOpenTheImage() throws Exception {
    String secured = "MINIKAFKA_SECURITY_ENABLED=true";
    String missingFile = "MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE=" + dir.resolve("missing.txt");
    start("data", IMAGE, secured).assertRefused(1, "needs a superuser");
    start("data", IMAGE, secured, missingFile).assertRefused(1, "admin-password-file: ");
    start("data", IMAGE).assertRefused(1, OPEN);
  }

  @Test
  void theChartsSettingAndKafkasVariablesNeedNoHost() throws Exception {
    serves("chart", IMAGE, "MINIKAFKA_SECURITY_ENABLED=false");
    serves("kafka", IMAGE, "KAFKA_LOG_RETENTION_MS=7", "--kafka-env");
  }

  @Test
  void aDefaultRetentionNeedsAUnitUntilThereIsData() throws Exception {
    start("data", "MINIKAFKA_LOG_RETENTION_MS=7").assertRefused(1, TYPO);
    start("data", "--retention-ms=7").assertRefused(1, TYPO);
    serves("data", "--retention-ms=7ms");
    serves("data", "--retention-ms=7");
  }

  @Test
  void aStartupTopicsRetentionNeedsAUnitUntilTheTopicExists() throws Exception {
    start("data", "MINIKAFKA_TOPICS=t:retention.ms=7").assertRefused(1, TYPO);
    serves("data", "MINIKAFKA_TOPICS=t:retention.ms=7ms");
    serves("data", "MINIKAFKA_TOPICS=t:retention.ms=7");
  }

  /** The last start restores the broker, or joins the cluster. */
  @ParameterizedTest
  @ValueSource(strings = {"--bucket=", "--cluster="})
  void aRestartIsRefusedTooButDataInTheBucketNeedsNoHost(String flag) throws Exception {
    try (var minio = Minio.start(dir.resolve("minio"))) {
      environment.addAll(S3Server.env(minio.environment()));
      environment.add("MINIKAFKA_DEPLOYMENT_NAME=shop");
      String url = S3Server.url("new");
      start("first", IMAGE, flag + url).assertRefused(1, OPEN);
      start("first", IMAGE, flag + url).assertRefused(1, OPEN);
      serves("first", IMAGE, HOST, flag + url);
      serves("second", IMAGE, flag + url);
    }
  }

  @Test
  @Slow
  void onlyTheFirstBrokerOnStorageNodesNeedsAHost() throws Exception {
    try (var cluster = new TestCluster(dir).bootstrap()) {
      String peers = "--cluster=" + Peer.join(cluster.voters());
      start("first", IMAGE, peers).assertRefused(1, OPEN);
      start("first", IMAGE, peers).assertRefused(1, OPEN);
      serves("first", IMAGE, HOST, peers);
      serves("second", IMAGE, peers);
    }
  }

  private void serves(String directory, String... words) throws Exception {
    Node broker = start(directory, words);
    broker.awaitOutput(" serves: ");
    assertEquals(143, broker.terminate());
  }

  /** Each word is a flag or a variable. */
  private Node start(String directory, String... words) throws Exception {
    List<String> command = new ArrayList<>(environment);
    Stream.of(words).filter(word -> !word.startsWith("--")).forEach(command::add);
    command.addAll(List.of(Node.launcher(), "serve"));
    command.addAll(List.of("--port=" + FreePorts.next(), "--http-port=" + FreePorts.next()));
    Stream.of(words).filter(word -> word.startsWith("--")).forEach(command::add);
    brokers.add(new Node(dir.resolve(directory), command));
    return brokers.getLast().start();
  }
}
