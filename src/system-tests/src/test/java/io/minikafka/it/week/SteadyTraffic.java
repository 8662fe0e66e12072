package io.minikafka.it.week;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that no client is disconnected, and nothing logs a warning, while nothing is wrong. */
final class SteadyTraffic {
  /** Includes a recovery point, and two rounds of retention. */
  private static final Duration DURATION = Duration.ofSeconds(Long.getLong("week.steady-s", 65));

  /** In the formats of minikafka, librdkafka and KafkaJS. */
  private static final Pattern WARNING =
      Pattern.compile("\\b(WARN|WARNING|ERROR|SEVERE)\\b|^%[0-4]\\|");

  private static final Pattern DENIAL =
      Pattern.compile("Denied '" + DeniedUser.NAME + "'|Denials not logged");

  private final Deployment deployment;
  private final Access access;
  private final ClientHistory history;
  private final Report report;

  SteadyTraffic(Deployment deployment, Access access, ClientHistory history, Report report) {
    this.deployment = deployment;
    this.access = access;
    this.history = history;
    this.report = report;
  }

  void check() throws Exception {
    Report.log("  steady traffic");
    Map<String, String> connected = connections();
    if (connected.isEmpty()) {
      report.violation("no connection of a client is listed", "");
    }
    Map<String, String> logged = logs();
    history.expectErrors(false);
    try (var _ = new JavaWarnings()) {
      Thread.sleep(DURATION);
    } finally {
      history.expectErrors(true);
    }
    logs()
        .forEach(
            (name, text) ->
                text.substring(logged.get(name).length())
                    .lines()
                    .filter(WARNING.asPredicate())
                    .filter(DENIAL.asPredicate().negate())
                    .forEach(line -> report.violation(name + " warns in steady traffic", line)));
    connected.keySet().removeAll(connections().keySet());
    connected.forEach(
        (id, client) ->
            report.violation(client + " was disconnected in steady traffic", "connection " + id));
  }

  /** The name of the client for each connection. */
  private Map<String, String> connections() throws Exception {
    Map<String, String> clients = new HashMap<>();
    var json = new ObjectMapper().readerFor(JsonNode.class);
    for (JsonNode one :
        json.<JsonNode>readValues(deployment.run("connections list --output json")).readAll()) {
      clients.put(one.get("id").asText(), one.get("clientName").asText());
    }
    clients.values().removeIf(name -> !namesClient(name));
    return clients;
  }

  private Map<String, String> logs() throws IOException {
    Map<String, String> logs = new HashMap<>();
    for (Node node : deployment.nodes()) {
      logs.put(node.toString(), node.output());
    }
    for (String library : List.of("librdkafka", "kafkajs")) {
      logs.put(library, Files.readString(access.directory().resolve(library + ".out")));
    }
    return logs;
  }

  /** False for the denied user, whose requests must fail. */
  private static boolean namesClient(String text) {
    return Stream.of(Client.values()).anyMatch(client -> text.contains(client.name()));
  }

  private final class JavaWarnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("org.apache.kafka");
    private final Level earlier = logger.getLevel();

    JavaWarnings() {
      logger.setLevel(Level.WARNING);
      logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord line) {
      if (line.getLevel().intValue() >= Level.WARNING.intValue()
          && namesClient(line.getMessage())) {
        report.violation("a Java client warns in steady traffic", line.getMessage());
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      logger.removeHandler(this);
      logger.setLevel(earlier);
    }
  }
}
