package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.BACKLOG;
import static io.minikafka.it.isolation.SmallSecureBroker.EMPTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HEALTHY;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE_BYTES;
import static io.minikafka.it.isolation.SmallSecureBroker.STRANGER;
import static io.minikafka.it.isolation.SmallSecureBroker.UPLOADS;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Half of the faulty requests use the single routes, and half the batch routes. */
final class JobClients extends HttpClients {
  /** A crowd takes this many before the healthy applications start, and then goes on. */
  static final int HOARDED_JOBS = 1_000;

  private static final int BURST = 40;

  private static final String WORK = "groups/workers/topics/jobs/work?max=";
  private static final Pattern RECEIPT = Pattern.compile("\"receipt\":(\"[^\"]+\")");

  private final AtomicInteger faultyRequests = new AtomicInteger();
  private String receipt = "";

  JobClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "frontend.jobs";
  }

  /** Sends a job, takes one and accepts it, does the same with a batch, and then sends a burst. */
  @Override
  public Application connect() {
    HttpClient http = broker.httpClient().version(HttpClient.Version.HTTP_2).build();
    return new Application(
        () -> {
          expect(200, http, healthy("topics/jobs/records", "job"));
          var job = expect(200, http, healthy("groups/workers/topics/jobs/next", ""));
          String receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
          expect(204, http, healthy("receipts/" + receipt + "/accept", ""));
          workOffBatch(http);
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

  private void workOffBatch(HttpClient http) throws IOException, InterruptedException {
    expect(200, http, healthy("topics/jobs/batch", batch("one", "two")));
    accept(http, expect(200, http, healthy(WORK + 2, "")).body());
  }

  private void accept(HttpClient http, String jobs) throws IOException, InterruptedException {
    List<String> receipts = RECEIPT.matcher(jobs).results().map(one -> one.group(1)).toList();
    assertFalse(receipts.isEmpty(), jobs);
    var settled = expect(200, http, healthy(WORK + 0, "{\"accept\":" + receipts + "}"));
    assertEquals("{\"jobs\":[],\"gone\":[],\"lockMs\":30000}", settled.body());
  }

  /** Sends the bodies that need the most memory, several at once, and takes the largest job. */
  void sendLargestBatches() throws Exception {
    String escaped = "\\u0001".repeat(1 << 20);
    String headers = ",\"headers\":[" + "{\"key\":\"\"},".repeat(1_000) + "{\"key\":\"\"}]},";
    String names =
        IntStream.range(0, 500_000).mapToObj("\"%d\":0,"::formatted).collect(Collectors.joining());
    Map<String, Integer> statuses =
        Map.of(
            batch(escaped),
            200,
            batch("x".repeat(6 << 20)),
            413,
            "{\"jobs\":[" + ("{\"value\":\"\"" + headers).repeat(499),
            413,
            "{\"jobs\":[{\"value\":{" + names,
            413);
    try (HttpClient http = broker.httpClient().version(HttpClient.Version.HTTP_1_1).build()) {
      for (var expected : statuses.entrySet()) {
        HttpRequest send = healthy("topics/" + UPLOADS + "/batch", expected.getKey()).build();
        var responses =
            Stream.generate(() -> http.sendAsync(send, HttpResponse.BodyHandlers.ofString()))
                .limit(4);
        for (var response : responses.toList()) {
          assertEquals(expected.getValue(), response.get().statusCode(), response.get().body());
        }
      }
      expect(200, http, healthy("topics/jobs/batch", batch(escaped)));
      String jobs = expect(200, http, healthy(WORK + 500, "")).body();
      assertTrue(jobs.contains(escaped));
      accept(http, jobs);
    }
  }

  private static String batch(String... values) {
    return Stream.of(values)
        .map("{\"value\":\"%s\"}"::formatted)
        .collect(Collectors.joining(",", "{\"jobs\":[", "]}"));
  }

  private boolean usesBatchRoute() {
    return faultyRequests.incrementAndGet() % 2 == 0;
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

  /**
   * Returns more clients than there are places, whose bodies never come. Each route with a body has
   * its own crowd, and the routes without one share a crowd.
   *
   * @param user one with or without rights
   */
  Map<String, Crowd> lateBodies(String user) {
    Map<String, Crowd> crowds = new LinkedHashMap<>();
    String queue = "POST /v1/groups/late/topics/" + EMPTY;
    String receipt = "POST /v1/receipts/RECEIPT/";
    for (List<String> routes :
        List.of(
            List.of("POST /v1/topics/" + EMPTY + "/records"),
            List.of("POST /v1/topics/" + EMPTY + "/batch"),
            List.of(queue + "/work"),
            List.of(receipt + "release"),
            List.of(receipt + "reject"),
            List.of(
                queue + "/next",
                receipt + "accept",
                receipt + "renew",
                receipt + "return",
                "GET /v1/groups/late",
                "GET /v1/groups/late/jobs"))) {
      String name = routes.size() > 1 ? "others" : routes.getFirst().replaceAll(".*/", "");
      Crowd.Behaviour behaviour =
          client -> withholdBody(client, user, routes.get(client.number % routes.size()));
      crowds.put(name, Crowd.of(MANY, behaviour).orElseThrow());
    }
    return crowds;
  }

  private void withholdBody(Crowd.Client client, String user, String route) throws Exception {
    String headers =
        "Authorization: " + SmallSecureBroker.basic(user, PASSWORD) + "\r\nExpect: 100-continue";
    byte[] request = request(route.replace("RECEIPT", receipt()), headers, "late");
    Socket socket = open(client);
    socket.getOutputStream().write(request, 0, request.length - "late".length());
    String response = readResponse(socket);
    boolean isAdmitted = response.startsWith("HTTP/1.1 100");
    assertFalse(
        isAdmitted
            && user.equals(STRANGER)
            && route.matches(".*/(records|batch|work|release|reject)"),
        route);
    if (isAdmitted || response.startsWith("HTTP/1.1 403")) {
      client.confirm();
    }
    client.settle();
    if (isAdmitted) {
      readResponse(socket);
    }
  }

  /** Returns the receipt of a job that has nothing to do with the healthy applications. */
  private synchronized String receipt() throws IOException, InterruptedException {
    if (receipt.isEmpty()) {
      try (HttpClient http = broker.httpClient().build()) {
        var job = expect(200, http, healthy("groups/late/topics/" + BACKLOG + "/next", ""));
        receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
      }
    }
    return receipt;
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
    String line = "POST /v1/topics/" + UPLOADS;
    return usesBatchRoute()
        ? request(line + "/batch", authorization(password), batch(job))
        : request(line + "/records", authorization(password), job);
  }

  private byte[] next(String group, String topic, String wait) {
    String route = usesBatchRoute() ? "work?max=2&" : "next?";
    String line = "POST /v1/groups/%s/topics/%s/%swait=%s".formatted(group, topic, route, wait);
    return request(line, authorization(PASSWORD), "");
  }
}
