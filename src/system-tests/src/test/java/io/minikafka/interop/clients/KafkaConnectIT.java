package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.suite.Interop;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@Interop
class KafkaConnectIT extends ClientFixture {
  private final String rest = "http://127.0.0.1:" + FreePorts.next();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void distributedWorkerResumesItsConnectorsAfterBothRestart() throws Exception {
    Path source = Files.write(dir.resolve("source.txt"), List.of("one", "two"));
    Path sink = Files.createFile(dir.resolve("sink.txt"));
    ChildProcess worker = startWorker();
    createConnector(
        "source",
        Map.of("connector.class", "FileStreamSource", "file", source.toString(), "topic", "lines"));
    createConnector(
        "sink",
        Map.of("connector.class", "FileStreamSink", "file", sink.toString(), "topics", "lines"));

    awaitEquals(List.of("one", "two"), () -> Files.readAllLines(sink));
    var group = admin.describeClassicGroups(List.of("workers")).all().get().get("workers");
    assertEquals("connect", group.protocol());
    assertEquals(1, group.members().size());
    worker.stop();
    assertEquals(Map.of("lines-0", 2L), committed("connect-sink"));

    // The connector configs and both positions now exist only in the broker.
    broker.restart();
    Files.write(source, List.of("three"), StandardOpenOption.APPEND);
    startWorker();

    awaitEquals(List.of("one", "two", "three"), () -> Files.readAllLines(sink));
    assertEquals(3, read("lines").size());
  }

  /** The replication factors are 1, as in the worker config that Kafka ships. */
  private ChildProcess startWorker() throws Exception {
    String config =
        """
        bootstrap.servers=%s
        listeners=%s
        group.id=workers
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        config.storage.topic=connect-configs
        config.storage.replication.factor=1
        offset.storage.topic=connect-offsets
        offset.storage.replication.factor=1
        status.storage.topic=connect-status
        status.storage.replication.factor=1
        plugin.discovery=service_load
        """
            .formatted(broker.address(), rest);
    Path file = Files.writeString(dir.resolve("worker.properties"), config);
    return start(Program.connectWorker().with(file.toString()));
  }

  /** Retries while the worker starts or rebalances. */
  private void createConnector(String name, Map<String, String> config) throws Exception {
    String json =
        config.entrySet().stream()
            .map(entry -> "\"%s\": \"%s\"".formatted(entry.getKey(), entry.getValue()))
            .collect(Collectors.joining(", ", "{", "}"));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(rest + "/connectors/" + name + "/config"))
            .header("Content-Type", "application/json")
            .timeout(ChildProcess.TIMEOUT)
            .PUT(HttpRequest.BodyPublishers.ofString(json))
            .build();
    awaitEquals(
        "accepted",
        () -> {
          try {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() / 100 == 2 ? "accepted" : response + response.body();
          } catch (ConnectException e) {
            return e.toString();
          }
        });
  }
}
