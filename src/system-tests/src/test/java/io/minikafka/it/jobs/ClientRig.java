package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.it.jobs.ClientProcess.Language;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;

/** One broker for the tests of a client. Each test has a topic, a group and a proxy of its own. */
abstract class ClientRig {
  static Path data;
  static BrokerProcess broker;
  private static int tests;

  @Parameter Language language;

  /** Also the group's name. */
  final String topic = "jobs" + tests++;

  JobProxy proxy;
  private final List<ClientProcess> clients = new ArrayList<>();

  @BeforeAll
  static void startBroker(@TempDir Path dir) throws Exception {
    data = dir.resolve("data");
    broker = BrokerProcess.start(data);
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @BeforeEach
  void createTopic() throws IOException {
    run("topic create %s --partitions 1".formatted(topic));
    proxy = new JobProxy(brokerUrl());
  }

  @AfterEach
  void stopClients() {
    clients.forEach(ClientProcess::close);
    proxy.close();
  }

  static String brokerUrl() {
    return "http://127.0.0.1:" + broker.httpPort();
  }

  ClientProcess sender(Map<String, ?> options) throws Exception {
    Map<String, Object> all = new HashMap<>(Map.of("url", proxy.url(), "topic", topic));
    all.putAll(options);
    clients.add(new ClientProcess(language, all));
    return clients.getLast();
  }

  ClientProcess worker(Map<String, ?> options) throws Exception {
    Map<String, Object> all = new HashMap<>(options);
    all.putIfAbsent("group", topic);
    return sender(all);
  }

  /** Stores jobs without a client. */
  void store(List<String> values) throws Exception {
    var jobs = values.stream().map(value -> Map.of("value", value)).toList();
    String body = ClientProcess.JSON.writeValueAsString(Map.of("jobs", jobs));
    assertEquals(200, post("topics/" + topic + "/batch", body));
  }

  int post(String path, String body) throws Exception {
    return proxy.forward(new JobProxy.Request(URI.create("/v1/" + path), body)).status();
  }

  static synchronized String run(String command) throws IOException {
    var result =
        WarmCommands.run((command + " --admin 127.0.0.1:" + broker.httpPort()).split(" ", -1));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  /** Takes the JSON of {@code minikafka lag}, which counts running and retrying jobs too. */
  static boolean isZeroLag(String json) throws IOException {
    return Set.copyOf(ClientProcess.JSON.readTree(json).findValuesAsText("lagRecords"))
        .equals(Set.of("0"));
  }

  static void assertContains(String expected, Object actual) {
    assertTrue(actual.toString().contains(expected), actual::toString);
  }
}
