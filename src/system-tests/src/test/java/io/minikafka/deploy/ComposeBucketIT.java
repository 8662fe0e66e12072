package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.FreePorts;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the services and health checks of the bucket's Compose examples as local processes. */
@Interop
@Timeout(600)
class ComposeBucketIT {
  private final int s3Port = FreePorts.next();
  private final int masterPort = FreePorts.next();
  private final int masterGrpcPort = FreePorts.next();

  @TempDir Path dir;

  @Test
  void aNewBrokerRestoresWhatTheFirstOneStored() throws Exception {
    Tools.require("weed");
    ComposeFile compose = compose("compose-bucket.yaml");
    Process server = startServer(compose);
    try {
      JsonNode check = compose.service("s3").at("/healthcheck/test");
      awaitSuccess(List.of("sh", "-c", check.get(1).asText()), server);
      try (var broker = startBroker(compose, "first", server, "-Dminikafka.topics=orders")) {
        broker.terminate();
      }
      try (var broker = startBroker(compose, "second", server)) {
        Tools.run(new ProcessBuilder(command(broker, List.of("topic", "describe", "orders"))), 0);
        // As Compose stops it. After a kill, the next broker waits to see if this one still writes.
        broker.terminate();
      }
      // The check runs again and again, so creating the bucket must not have emptied it.
      awaitSuccess(List.of("sh", "-c", check.get(1).asText()), server);
      startBroker(compose, "third", server).close();
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  void theClustersSecondBrokerHasWhatTheFirstOneAcknowledged() throws Exception {
    Tools.require("weed");
    ComposeFile cluster = compose("compose-bucket-cluster.yaml");
    ComposeFile extended = compose(cluster.service("s3").at("/extends/file").asText());
    Process server = startServer(extended);
    try {
      awaitSuccess(
          List.of("sh", "-c", extended.service("s3").at("/healthcheck/test/1").asText()), server);
      try (var first =
              BrokerProcess.startBy(environment(cluster, "broker1"), dir.resolve("first"));
          var second =
              BrokerProcess.launchBy(environment(cluster, "broker2"), dir.resolve("second"))) {
        List<String> check = words(cluster.service("broker2").at("/healthcheck/test"));
        awaitSuccess(command(second, check.subList(2, check.size())), server);
        Tools.run(new ProcessBuilder(command(second, List.of("topic", "create", "orders"))), 0);
        first.kill();
        awaitSuccess(command(second, List.of("topic", "describe", "orders")), server);
      }
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private List<String> environment(ComposeFile compose, String service) {
    Map<String, String> variables = S3Server.environment(s3Port);
    variables.put("AWS_REGION", "");
    variables.putAll(compose.environment(service));
    return S3Server.env(variables);
  }

  private ComposeFile compose(String file) throws Exception {
    return ComposeFile.read(
        file,
        yaml ->
            yaml.replace("${COMPOSE_PROJECT_NAME:-demo}", "demo")
                .replace("s3:8333", "127.0.0.1:" + s3Port)
                .replace("s3:9333", "127.0.0.1:%d.%d".formatted(masterPort, masterGrpcPort))
                .replace("-ip=s3", "-ip=127.0.0.1")
                .replace("-dir=/data", "-dir=" + dir));
  }

  private Process startServer(ComposeFile compose) throws Exception {
    List<String> command = new ArrayList<>(words(compose.service("s3").get("entrypoint")));
    command.addAll(words(compose.service("s3").get("command")));
    command.addAll(
        List.of(
            "-ip.bind=127.0.0.1",
            "-s3.port=" + s3Port,
            "-s3.port.iceberg=0",
            "-s3.localSocket=s3.sock",
            "-filer.localSocket=filer.sock",
            "-master.port=" + masterPort,
            "-master.port.grpc=" + masterGrpcPort));
    for (String port :
        List.of(
            "s3.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc")) {
      command.add("-%s=%d".formatted(port, FreePorts.next()));
    }
    var builder = new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    builder.environment().putAll(compose.environment("s3"));
    return builder.redirectOutput(dir.resolve("server.log").toFile()).start();
  }

  private BrokerProcess startBroker(
      ComposeFile compose, String name, Process server, String... flags) throws Exception {
    var broker = BrokerProcess.startBy(environment(compose, "broker"), dir.resolve(name), flags);
    List<String> check = words(compose.service("broker").at("/healthcheck/test"));
    try {
      awaitSuccess(command(broker, check.subList(2, check.size())), server);
      return broker;
    } catch (Exception | AssertionError e) {
      broker.close();
      throw e;
    }
  }

  private static List<String> command(BrokerProcess broker, List<String> arguments) {
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(Path.of("target/minikafka").toAbsolutePath().toString());
    command.add("--admin=127.0.0.1:" + broker.httpPort());
    return command;
  }

  private void awaitSuccess(List<String> command, Process server) throws Exception {
    Path out = dir.resolve("check.log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out.toFile());
    builder.environment().put("HOME", dir.toString());
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (builder.start().waitFor() != 0) {
      assertTrue(
          !server.waitFor(Duration.ofSeconds(2)) && System.nanoTime() < deadline,
          Files.readString(out) + Files.readString(dir.resolve("server.log")));
    }
  }

  private static List<String> words(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
