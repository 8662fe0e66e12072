package io.minikafka.it.week;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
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
  private final Clients clients;
  private final ClientHistory history;
  private final Report report;

  SteadyTraffic(
      Deployment deployment, Access access, Clients clients, ClientHistory history, Report report) {
    this.deployment = deployment;
    this.access = access;
    this.clients = clients;
    this.history = history;
    this.report = report;
  }

  void check() throws Exception {
    Report.log("  steady traffic");
    closeBootstrapConnections();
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
        .forEach((name, text) ->
            text.substring(logged.get(name).length())
                .lines()
                .filter(WARNING.asPredicate())
                .filter(DENIAL.asPredicate().negate())
                .forEach(line -> report.violation(name + " warns in steady traffic", line)));
    connected.keySet().removeAll(connections().keySet());
    connected.forEach((id, client) ->
        report.violation(client + " was disconnected in steady traffic", "connection " + id));
  }

  /**
   * After an outage, librdkafka can keep a bootstrap connection, which it closes at its next
   * metadata refresh. Its timer could start that refresh during the check.
   */
  private void closeBootstrapConnections() throws Exception {
    for (Client client : Client.matching(one -> one.library == Client.Library.LIBRDKAFKA)) {
      // A consumer also has a connection to its coordinator.
      int needed = client.isProducer() ? 1 : 2;
      if (connectionCount(client) > needed) {
        Report.log("  " + client + " refreshes its metadata");
        clients.librdkafka().refreshMetadata(client);
        if (!deployment.eventually(() -> connectionCount(client) <= needed)) {
          report.violation(client + " keeps a connection that it does not need", "");
        }
      }
    }
  }

  private int connectionCount(Client client) throws Exception {
    return Collections.frequency(connections().values(), client.name());
  }

  /** The name of the client for each connection. */
  private Map<String, String> connections() throws Exception {
    Map<String, String> names = new HashMap<>();
    var json = new ObjectMapper().readerFor(JsonNode.class);
    for (JsonNode one :
        json.<JsonNode>readValues(deployment.run("connections list --output json")).readAll()) {
      names.put(one.get("id").asText(), one.get("clientName").asText());
    }
    names.values().removeIf(name -> !namesClient(name));
    return names;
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
