package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The console's visitors in {@link SmallPodIT}. They send the requests that a browser would. */
record ConsoleClients(Workload load, Endpoints broker) {
  private static final int STALL_MS = 40_000;

  /** Marks an error in a stream, whose status has already been sent. */
  private static final String ERROR_BANNER = "id=\"problem\"";

  private static final Pattern HIDDEN_FIELD =
      Pattern.compile("type=\"hidden\" name=\"([^\"]*)\" value=\"([^\"]*)\"");

  private static final List<String> PAGES =
      List.of(
          "",
          "topics",
          "topics/wide",
          "topics/large/segments?partition=0",
          "topics/wide/groups",
          "topics/wide/settings",
          "topics/large/records",
          "groups",
          "groups/lag?group=steady",
          "groups/partitions?group=" + ShareClients.WIDE_GROUP,
          "groups/jobs?group=" + ShareClients.WIDE_GROUP,
          "groups/members?group=" + ShareClients.JOBS_GROUP,
          "transactions",
          "connections",
          "broker");

  /** Opens a page every second, which is as much as five tabs that refresh. */
  void visitor() throws Exception {
    try (HttpClient http = browser()) {
      for (int i = 0; load.pause(1_000); i++) {
        if (fetch(http, "page", get(PAGES.get(i % PAGES.size()))).contains("</html>")) {
          load.count("console pages", 1);
        }
      }
    }
  }

  /** Lists the newest records of the widest topic and of the one with the largest records. */
  void recordBrowser() throws Exception {
    try (HttpClient http = browser()) {
      for (int i = 0; load.pause(5_000); i++) {
        String topic = i % 4 == 3 ? "large" : "wide";
        String body = fetch(http, "list of " + topic, post("topics/" + topic + "/records"));
        assertFalse(body.contains(ERROR_BANNER), body);
        if (body.contains("/records/detail")) {
          load.count("console record lists", 1);
        }
      }
    }
  }

  /** Polls a live tail, each time with the hidden fields of the last update. */
  void liveTail() throws Exception {
    try (HttpClient http = browser()) {
      String position = "";
      while (load.pause(400)) {
        String update =
            fetch(
                http,
                "tail update",
                request("topics/steady/records?live=1")
                    .POST(BodyPublishers.ofString(position))
                    .build());
        assertFalse(update.contains(ERROR_BANNER), update);
        if (update.contains("/records/detail")) {
          load.count("console tail updates", 1);
        }
        if (!update.isEmpty()) {
          position =
              HIDDEN_FIELD
                  .matcher(update)
                  .results()
                  .map(field -> field.group(1) + "=" + field.group(2))
                  .collect(Collectors.joining("&"));
        }
      }
    }
  }

  /** Starts to download the large records, and does not read them. */
  void stalledDownload() throws Exception {
    try (HttpClient http = browser()) {
      while (load.pause(5_000)) {
        var response =
            http.send(get("topics/large/records/download"), BodyHandlers.ofInputStream());
        try (InputStream _ = response.body()) {
          if (!isRejected(response)) {
            load.count("stalled downloads", 1);
            load.pause(STALL_MS);
          }
        }
      }
    }
  }

  /** A client with a session from single sign-on, if the broker needs one. */
  private HttpClient browser() throws Exception {
    HttpClient http = broker.httpClient();
    if (broker.isSecure()) {
      var start = http.send(post("login/sso"), BodyHandlers.ofString());
      var provider = follow(http, start, "Refresh");
      var callback = follow(http, provider, "Location");
      assertEquals(303, callback.statusCode(), callback::body);
    }
    return http;
  }

  private static HttpResponse<String> follow(
      HttpClient http, HttpResponse<String> from, String header) throws Exception {
    String target =
        from.headers().firstValue(header).orElseThrow(() -> new AssertionError(from.body()));
    URI url = URI.create(target.replaceFirst("^0; url=", ""));
    return http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
  }

  /** The body, or nothing if the broker asks to try again later. */
  private String fetch(HttpClient http, String kind, HttpRequest request) throws Exception {
    long start = System.nanoTime();
    var response = http.send(request, BodyHandlers.ofString());
    load.maxMsSince("longest console " + kind + " ms", start);
    return isRejected(response) ? "" : response.body();
  }

  /** The stalled clients use up limits that the console shares with them. */
  private boolean isRejected(HttpResponse<?> response) {
    if (response.statusCode() == 429) {
      load.count("console requests rejected", 1);
      return true;
    }
    assertEquals(200, response.statusCode(), () -> response + "\n" + response.body());
    return false;
  }

  private HttpRequest get(String path) {
    return request(path).build();
  }

  private HttpRequest post(String path) {
    return request(path).POST(BodyPublishers.noBody()).build();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(broker.httpUrl() + "/ui/" + path));
  }
}
