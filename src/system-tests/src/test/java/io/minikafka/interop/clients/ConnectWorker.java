package io.minikafka.interop.clients;

import io.minikafka.FreePorts;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Configures a distributed Kafka Connect worker that copies a file through the topic "lines". */
final class ConnectWorker {
  private final String rest = "http://127.0.0.1:" + FreePorts.next();

  /** The replication factors are 1, as in the worker config that Kafka ships. */
  Program program(Path dir, String broker, List<String> moreSettings)
      throws IOException, InterruptedException {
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
        %s
        """
            .formatted(broker, rest, String.join("\n", moreSettings));
    Path file = Files.writeString(dir.resolve("worker.properties"), config);
    return Program.connectWorker().with(file.toString());
  }

  void createConnectors(ChildProcess worker, Path source, Path sink) throws Exception {
    createConnector(
        worker,
        "source",
        Map.of("connector.class", "FileStreamSource", "file", source.toString(), "topic", "lines"));
    createConnector(
        worker,
        "sink",
        Map.of("connector.class", "FileStreamSink", "file", sink.toString(), "topics", "lines"));
  }

  /** Retries while the worker starts or rebalances. */
  private void createConnector(ChildProcess worker, String name, Map<String, String> config)
      throws Exception {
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
    try (HttpClient http = HttpClient.newHttpClient()) {
      new Poll(ChildProcess.TIMEOUT.toSeconds(), 200)
          .untilEqual("accepted", () -> send(http, request), worker::log);
    }
  }

  private static String send(HttpClient http, HttpRequest request) throws Exception {
    try {
      var response = http.send(request, HttpResponse.BodyHandlers.ofString());
      return response.statusCode() / 100 == 2 ? "accepted" : response + response.body();
    } catch (ConnectException e) {
      return e.toString();
    }
  }
}
