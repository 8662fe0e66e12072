package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Uses the console over plain HTTP, to check statuses and headers. It follows no redirects. */
public final class Visitor implements AutoCloseable {
  private final HttpClient http;
  private final String origin;
  private final Map<String, String> headers = new HashMap<>();

  /** Like a browser, it speaks HTTP/2 only with TLS. */
  public Visitor(HttpClient.Builder http, String origin) {
    this.http =
        http.version(
                origin.startsWith("https")
                    ? HttpClient.Version.HTTP_2
                    : HttpClient.Version.HTTP_1_1)
            .build();
    this.origin = origin;
  }

  /** Adds a header to all further requests. */
  public Visitor sending(String name, String value) {
    headers.put(name, value);
    return this;
  }

  public HttpResponse<String> get(String path) {
    return send(HttpRequest.newBuilder(URI.create(origin + path)));
  }

  /**
   * @param fields names and values in turn
   */
  public HttpResponse<String> post(String path, String... fields) {
    var form = new StringJoiner("&");
    for (int i = 0; i < fields.length; i += 2) {
      form.add(fields[i] + "=" + URLEncoder.encode(fields[i + 1], UTF_8));
    }
    return send(
        HttpRequest.newBuilder(URI.create(origin + path))
            .POST(HttpRequest.BodyPublishers.ofString(form.toString())));
  }

  /** Posts an action that must succeed. */
  public void change(String path, String... fields) {
    HttpResponse<String> response = post(path, fields);
    assertEquals(303, response.statusCode(), response::body);
  }

  /** Posts a form, and confirms its review with the hidden fields that it has. */
  public void reviewAndChange(String path, String... fields) {
    List<String> confirmation = new ArrayList<>(List.of(fields));
    Pattern.compile("type=\"hidden\" name=\"([^\"]*)\" value=\"([^\"&]*)\"")
        .matcher(post(path, fields).body())
        .results()
        .forEach(hidden -> confirmation.addAll(List.of(hidden.group(1), hidden.group(2))));
    confirmation.addAll(List.of("step", "confirm"));
    change(path, confirmation.toArray(String[]::new));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    headers.forEach(request::header);
    return http.sendAsync(
            request.timeout(Duration.ofSeconds(60)).build(), HttpResponse.BodyHandlers.ofString())
        .join();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
