package io.minikafka.console.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * An address in the console. Only topic names may be part of the path. Other names go in the query,
 * because browsers and proxies rewrite slashes and dots in a path, even encoded ones.
 */
public record Url(String path, Map<String, String> query) {
  public static final String ROOT = "/ui/";

  /** The address of a path relative to {@link #ROOT}. */
  public static Url of(String path) {
    return new Url(ROOT + path, Map.of());
  }

  /** A parameter's value; empty if it is absent. */
  public String get(String name) {
    return query.getOrDefault(name, "");
  }

  /** Sets a parameter. An empty value removes it. */
  public Url with(String name, Object value) {
    var changed = new LinkedHashMap<>(query);
    changed.put(name, value.toString());
    changed.remove(name, "");
    return new Url(path, changed);
  }

  @Override
  public String toString() {
    var encoded = new StringJoiner("&", path + "?", "").setEmptyValue(path);
    query.forEach((name, value) ->
        encoded.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
    return encoded.toString();
  }
}
