package io.minikafka.it.isolation;

import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.RegistryHttp;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

final class RegistryClients extends HttpClients {
  private final AtomicInteger schemas = new AtomicInteger();

  RegistryClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "frontend.registry";
  }

  /** Registers a schema, and lists the large ones, which are sent in parts. */
  @Override
  public Application connect() {
    HttpClient http = broker.httpClient().build();
    RegistryHttp registry = broker.registry(http);
    return new Application(
        () -> {
          int number = schemas.incrementAndGet();
          registry.register("healthy-" + number, schema(number, 10)).ok();
          assertEquals(10, registry.get("/schemas?subjectPrefix=large-").ok().size());
        },
        http::shutdownNow);
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> wrongPassword();
      case SLOW_SENDERS -> slowSenders();
      case SLOW_READERS -> slowReaders();
      case LEAKED_CONNECTIONS -> leakedConnections();
      // No request waits for an event, or hands out work.
      case IDLE_WAITS, UNACKNOWLEDGED_WORK -> Optional.empty();
    };
  }

  static String schema(int number, int bytes) {
    return "{\"type\":\"record\",\"name\":\"R%d\",\"doc\":\"%s\",\"fields\":[]}"
        .formatted(number, "x".repeat(bytes));
  }

  @Override
  boolean logIn(Socket socket, String password) throws IOException {
    return succeeds(socket, request("GET /config", authorization(password), ""));
  }

  @Override
  byte[] upload() {
    String body = "{\"schema\":\"%s\"}".formatted(schema(0, 200_000).replace("\"", "\\\""));
    return request("POST /subjects/uploads/versions", authorization(PASSWORD), body);
  }

  @Override
  byte[] download(int client) {
    return request("GET /schemas", authorization(PASSWORD), "");
  }
}
