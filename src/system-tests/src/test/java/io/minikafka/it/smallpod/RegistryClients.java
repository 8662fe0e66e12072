package io.minikafka.it.smallpod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.registry.format.SchemaType;
import java.io.IOException;
import java.util.List;

/** Clients that fill the schema registry, and read it. */
record RegistryClients(Workload load, Endpoints broker, RegistryHttp http) {
  private static final int BUSY = 429;
  private static final int FULL = 42205;

  RegistryClients(Workload load, Endpoints broker) throws IOException {
    this(
        load,
        broker,
        new RegistryHttp(
            broker.httpClient(),
            broker.httpUrl(),
            broker
                .authorization(SecureSetup.USER)
                .map(value -> List.of("Authorization", value))
                .orElse(List.of())));
  }

  /** Goes on at the registry's limit. Every 100th schema is nearly as large as allowed. */
  void registrar() throws Exception {
    // The limit counts a schema with many elements as larger than its text.
    String sample = RegistryHttp.schema("Large", 10_000);
    int largeBytes = (int) (200_000L * sample.length() / SchemaType.weight(sample));
    for (int i = 1; load.pause(20); i++) {
      boolean large = i % 100 == 0;
      String schema =
          large
              ? RegistryHttp.schema("Large", largeBytes + i / 10)
              : RegistryHttp.schema("R" + i, 2000);
      RegistryHttp.Reply reply = http().register(large ? "large" : "subject-" + i, schema);
      if (reply.errorCode() != BUSY && reply.errorCode() != FULL) {
        assertEquals(
            schema, http().get("/schemas/ids/" + reply.ok().get("id")).ok().get("schema").asText());
        load.count("schemas registered", 1);
      }
    }
  }

  void lister() throws Exception {
    while (load.pause(5000)) {
      load.count("schemas listed", http().get("/schemas?latestOnly=true").ok().size());
    }
  }

  void stalledLister() throws Exception {
    String login =
        broker.authorization(SecureSetup.USER).map("Authorization: %s\r\n"::formatted).orElse("");
    while (load.pause(1000)) {
      try (var socket = broker.socket(broker.httpPort())) {
        socket
            .getOutputStream()
            .write(
                ("GET /schemas HTTP/1.1\r\nHost: localhost\r\n" + login + "\r\n").getBytes(UTF_8));
        load.pause(40_000);
      }
    }
  }
}
