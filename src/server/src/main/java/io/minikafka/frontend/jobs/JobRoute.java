package io.minikafka.frontend.jobs;

import io.vertx.core.http.HttpMethod;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** The routes, with their query parameters. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
enum JobRoute {
  SEND("/v1/topics/{topic}/records", "key", "at", "id", "cron", "zone", "null", "header"),
  BATCH("/v1/topics/{topic}/batch"),
  NEXT("/v1/groups/{group}/topics/{topic}/next", "wait"),
  WORK("/v1/groups/{group}/topics/{topic}/work", "max", "wait"),
  ACCEPT("/v1/receipts/{receipt}/accept"),
  RELEASE("/v1/receipts/{receipt}/release"),
  REJECT("/v1/receipts/{receipt}/reject"),
  RENEW("/v1/receipts/{receipt}/renew"),
  RETURN("/v1/receipts/{receipt}/return", "delay"),
  COUNTS("/v1/groups/{group}"),
  JOBS("/v1/groups/{group}/jobs", "state", "key", "cursor");

  private final List<String> template;
  private final List<String> parameters;

  JobRoute(String template, String... parameters) {
    this.template = segments(template);
    this.parameters = List.of(parameters);
  }

  static Optional<JobRoute> of(String path) {
    List<String> segments = segments(path);
    return Arrays.stream(values()).filter(route -> route.matches(segments)).findFirst();
  }

  private boolean matches(List<String> given) {
    return given.size() == template.size()
        && IntStream.range(0, given.size())
            .allMatch(i -> template.get(i).startsWith("{") || template.get(i).equals(given.get(i)));
  }

  /** Returns the decoded segment that the template calls {@code {name}}. */
  String variable(String path, String name) {
    int index = template.indexOf("{" + name + "}");
    return FormEncoding.decodeSegment(segments(path).get(index));
  }

  /** Returns the path's topic without decoding it, or an empty string if the route has none. */
  String rawTopic(String path) {
    int index = template.indexOf("{topic}");
    return index < 0 ? "" : segments(path).get(index);
  }

  private static List<String> segments(String path) {
    return List.of(path.split("/", -1));
  }

  HttpMethod method() {
    return this == COUNTS || this == JOBS ? HttpMethod.GET : HttpMethod.POST;
  }

  boolean readsBody() {
    return switch (this) {
      case SEND, BATCH, WORK, RELEASE, REJECT -> true;
      case NEXT, ACCEPT, RENEW, RETURN, COUNTS, JOBS -> false;
    };
  }

  String template() {
    return String.join("/", template);
  }

  List<String> parameters() {
    return parameters;
  }

  /** The route's name in metrics and in the OpenAPI file. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
