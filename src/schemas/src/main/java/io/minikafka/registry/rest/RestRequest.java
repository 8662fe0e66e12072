package io.minikafka.registry.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.Scope;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.result.Echo;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A request, with its path and query decoded. */
final class RestRequest {
  private static final int MAX_URI_CHARS = 4096;
  private static final int MAX_PARTS = 16;
  private static final Pattern OUTER_SLASHES = Pattern.compile("^/+|/$");
  private static final String DEFAULT_CONTEXT = ":.:";
  private static final String ALL_CONTEXTS = ":*:";

  final String method;
  final List<String> path = new ArrayList<>();
  final SubjectAccess who;
  private final Map<String, String> query = new HashMap<>();
  private final byte[] body;

  /**
   * @param uri the path and the query, as they were sent
   * @throws RegistryException if that is malformed
   */
  RestRequest(String method, String uri, byte[] body, SubjectAccess who) {
    this.method = method.equals("HEAD") ? "GET" : method;
    this.body = body;
    this.who = who;
    if (uri.length() > MAX_URI_CHARS) {
      throw RegistryError.MALFORMED_REQUEST.exception("The URL is too long");
    }
    String[] parts = uri.split("\\?", 2);
    // A base URL that ends with a slash doubles the first one.
    for (String segment : OUTER_SLASHES.matcher(parts[0]).replaceAll("").split("/", MAX_PARTS)) {
      path.add(decode(segment.replace("+", "%2B")));
    }
    removeContextPrefix();
    for (String parameter : parts.length == 1 ? new String[0] : parts[1].split("&", MAX_PARTS)) {
      String[] pair = parameter.split("=", 2);
      query.putIfAbsent(pair[0], pair.length == 1 ? "" : decode(pair[1]));
    }
  }

  /** A base URL may end with "/contexts/.", from which many HTTP clients remove the dot. */
  private void removeContextPrefix() {
    if (path.size() < 2 || !path.getFirst().equals("contexts")) {
      return;
    }
    if (path.get(1).equals(".") || path.get(1).equals(DEFAULT_CONTEXT)) {
      path.remove(1);
    } else if (!RestPaths.ROOTS.contains("/" + path.get(1))) {
      throw otherContext();
    }
    if (path.size() > 1) {
      path.removeFirst();
    }
  }

  private static RegistryException otherContext() {
    return RegistryError.INVALID_SUBJECT.exception("Only the default context is supported");
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException e) {
      throw RegistryError.MALFORMED_REQUEST.exception("The URL has an invalid escape sequence");
    }
  }

  int bodyBytes() {
    return body.length;
  }

  RequestBody body() {
    return new RequestBody(body);
  }

  /** The subject in a segment of the path; empty if the path is shorter. */
  String subject(int segment) {
    return segment < path.size() ? withoutContext(path.get(segment)) : "";
  }

  /** A subject, or a prefix of subjects, in the query. */
  String subject(String parameter) {
    String name = text(parameter);
    return name.startsWith(ALL_CONTEXTS)
        ? name.substring(ALL_CONTEXTS.length())
        : withoutContext(name);
  }

  static String withoutContext(String subject) {
    if (subject.startsWith(DEFAULT_CONTEXT)) {
      return subject.substring(DEFAULT_CONTEXT.length());
    }
    if (subject.startsWith(":.")) {
      throw otherContext();
    }
    return subject;
  }

  int version(int segment) {
    String text = path.get(segment).strip();
    return text.equalsIgnoreCase("latest")
        ? RegistryReads.LATEST
        : integer(text)
            .filter(number -> number > 0 || number == RegistryReads.LATEST)
            .orElseThrow(() ->
                RegistryError.INVALID_VERSION.exception(
                    "The version '%s' is neither a positive 32-bit number nor 'latest'"
                        .formatted(Echo.of(text))));
  }

  int id() {
    return integer(path.get(2))
        .orElseThrow(() -> RegistryError.UNKNOWN_ROUTE.exception("A schema ID is a 32-bit number"));
  }

  UUID guid() {
    try {
      return UUID.fromString(path.get(2));
    } catch (IllegalArgumentException e) {
      throw RegistryError.SCHEMA_NOT_FOUND.exception(
          "Schema %s not found".formatted(Echo.of(path.get(2))));
    }
  }

  String text(String parameter) {
    return query.getOrDefault(parameter, "");
  }

  /** JavaScript clients send "undefined" for false. */
  boolean flag(String parameter) {
    return Boolean.parseBoolean(text(parameter));
  }

  Scope scope() {
    return flag("deletedOnly") ? Scope.DELETED : flag("deleted") ? Scope.ALL : Scope.LIVE;
  }

  /** Applies the parameters {@code offset} and {@code limit}. */
  <T> Stream<T> page(Stream<T> all) {
    int limit = number("limit");
    return all.skip(Math.max(0, number("offset"))).limit(limit > 0 ? limit : Integer.MAX_VALUE);
  }

  private int number(String parameter) {
    return text(parameter).isEmpty()
        ? 0
        : integer(text(parameter))
            .orElseThrow(
                () -> RegistryError.MALFORMED_REQUEST.exception(parameter + " is not a number"));
  }

  private static Optional<Integer> integer(String text) {
    try {
      return Optional.of(Integer.parseInt(text));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
