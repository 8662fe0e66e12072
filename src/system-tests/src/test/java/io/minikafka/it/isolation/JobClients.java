package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.BACKLOG;
import static io.minikafka.it.isolation.SmallSecureBroker.EMPTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HEALTHY;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE_BYTES;
import static io.minikafka.it.isolation.SmallSecureBroker.UPLOADS;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.stream.Stream;

final class JobClients extends HttpClients {
  /** A crowd takes this many before the healthy applications start, and then goes on. */
  static final int HOARDED_JOBS = 1_000;

  private static final int BURST = 40;

  JobClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "frontend.jobs";
  }

  /** Sends a job, takes one and accepts it, and then sends a burst. */
  @Override
  public Application connect() {
    HttpClient http = broker.httpClient().version(HttpClient.Version.HTTP_2).build();
    return new Application(
        () -> {
          expect(200, http, healthy("topics/jobs/records", "job"));
          var job = expect(200, http, healthy("groups/workers/topics/jobs/next", ""));
          String receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
          expect(204, http, healthy("receipts/" + receipt + "/accept", ""));
          HttpRequest send = healthy("topics/" + UPLOADS + "/records", "job").build();
          var burst =
              Stream.generate(() -> http.sendAsync(send, HttpResponse.BodyHandlers.ofString()))
                  .limit(BURST);
          for (var response : burst.toList()) {
            assertEquals(200, response.get().statusCode(), response.get().body());
          }
        },
        http::shutdownNow);
  }

  private HttpRequest.Builder healthy(String path, String body) {
    return post("/v1/" + path, body)
        .header("Authorization", SmallSecureBroker.basic(HEALTHY, PASSWORD));
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> wrongPassword();
      case SLOW_SENDERS -> slowSenders();
      case SLOW_READERS -> slowReaders();
      case IDLE_WAITS -> idleWaits(() -> next("idle", EMPTY, "20s"));
      case LEAKED_CONNECTIONS -> leakedConnections();
      case UNACKNOWLEDGED_WORK -> Crowd.of(SLOW, this::hoard);
    };
  }

  private void hoard(Crowd.Client client) throws IOException {
    Socket socket = open(client);
    for (int jobs = 1; succeeds(socket, next("http-hoarders", BACKLOG, "1s")); jobs++) {
      client.confirm();
      if (jobs == HOARDED_JOBS / SLOW) {
        client.settle();
      }
    }
  }

  @Override
  boolean logIn(Socket socket, String password) throws IOException {
    return succeeds(socket, send(password, "job"));
  }

  @Override
  byte[] upload() {
    return send(PASSWORD, "x".repeat(LARGE_BYTES));
  }

  /** Each client has its own group, so that there are enough jobs. */
  @Override
  byte[] download(int client) {
    return next("slow-" + client, LARGE, "20s");
  }

  private byte[] send(String password, String job) {
    return request("POST /v1/topics/" + UPLOADS + "/records", authorization(password), job);
  }

  private byte[] next(String group, String topic, String wait) {
    String line = "POST /v1/groups/%s/topics/%s/next?wait=%s".formatted(group, topic, wait);
    return request(line, authorization(PASSWORD), "");
  }
}
