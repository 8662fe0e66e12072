package io.minikafka.it.week;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.interop.clients.Program;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Starts and stops clients of all libraries. One thread. */
final class Clients implements AutoCloseable {
  private final Deployment deployment;
  private final ClientProcess librdkafka;
  private final Map<Client.Library, ClientRunner> runners = new EnumMap<>(Client.Library.class);
  private final Map<Client, Future<?>> ends = new EnumMap<>(Client.class);

  Clients(Deployment deployment, Access access, ClientHistory history, Jobs jobs) throws Exception {
    this.deployment = deployment;
    Program python =
        Program.condaPython("week/clients.py", "confluent_kafka, google.protobuf, httpx");
    Program node = Program.node("week/clients.js", "kafkajs");
    runners.put(Client.Library.JAVA, new JavaClients(access, history, jobs));
    librdkafka = new ClientProcess("librdkafka", python, access, history);
    runners.put(Client.Library.LIBRDKAFKA, librdkafka);
    runners.put(Client.Library.KAFKAJS, new ClientProcess("kafkajs", node, access, history));
  }

  /** Starts those that have been stopped, or never started. */
  void startAll() throws IOException {
    for (Client client : Client.matching(client -> !ends.containsKey(client))) {
      ends.put(client, runners.get(client.library).start(client));
    }
  }

  void stop(Predicate<Client> condition) throws Exception {
    List<Client> chosen = Client.matching(condition.and(ends::containsKey));
    for (Client client : chosen) {
      runners.get(client.library).stop(client);
    }
    for (Client client : chosen) {
      assertTrue(deployment.eventually(ends.get(client)::isDone), client + " does not close");
      ends.remove(client).get();
    }
  }

  void restart(Predicate<Client> condition) throws Exception {
    stop(condition);
    startAll();
  }

  ClientProcess librdkafka() {
    return librdkafka;
  }

  @Override
  public void close() {
    runners.values().forEach(ClientRunner::close);
  }
}
