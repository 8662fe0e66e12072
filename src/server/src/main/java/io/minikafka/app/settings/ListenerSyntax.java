package io.minikafka.app.settings;

import io.minikafka.text.HostPort;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses lists of listeners and their protocols, in Kafka's syntax. Names become upper case. An
 * error is an {@link IllegalArgumentException} that names the source.
 */
public final class ListenerSyntax {
  private static final String NAME = "(?<name>[\\w.-]+)";
  private static final Pattern ADDRESS =
      Pattern.compile(NAME + "://(?:\\[(?<v6>[^]]+)]|(?<host>[^:/]*)):(?<port>\\d{1,5})/?");
  private static final Pattern PROTOCOL = Pattern.compile(NAME + "\\s*:\\s*(?<protocol>\\w+)");

  private ListenerSyntax() {}

  /**
   * A host and a port.
   *
   * @param host may be empty; an IPv6 address has no brackets
   */
  public record Address(String host, int port) {
    /** Whether it stands for every address of the machine. */
    public boolean isWildcard() {
      return host.matches("|0\\.0\\.0\\.0|\\[?[0:]*:[0:]*]?");
    }

    @Override
    public String toString() {
      return HostPort.format(host, port);
    }
  }

  /** {@code NAME://HOST:PORT,...}, by name and in order. */
  public static Map<String, Address> addresses(String source, String text) {
    Map<String, Address> found = new LinkedHashMap<>();
    for (String item : items(text)) {
      Matcher matcher = ADDRESS.matcher(item);
      if (!matcher.matches()) {
        throw malformed(source, item, "NAME://HOST:PORT");
      }
      String host = Objects.requireNonNullElse(matcher.group("v6"), matcher.group("host"));
      int port = Integer.parseInt(matcher.group("port"));
      if (!(host.isEmpty() || TextSettings.isHost(host)) || port > 65_535) {
        throw malformed(source, item, "NAME://HOST:PORT with a valid host and port");
      }
      put(found, source, matcher.group("name"), new Address(host, port));
    }
    return found;
  }

  /** {@code NAME:PROTOCOL,...}, by name. */
  public static Map<String, SecurityProtocol> protocols(String source, String text) {
    Map<String, SecurityProtocol> found = new LinkedHashMap<>();
    for (String item : items(text)) {
      Matcher matcher = PROTOCOL.matcher(item);
      Optional<SecurityProtocol> protocol =
          matcher.matches() ? SecurityProtocol.named(matcher.group("protocol")) : Optional.empty();
      if (protocol.isEmpty()) {
        throw malformed(
            source, item, "NAME:PROTOCOL with one of " + List.of(SecurityProtocol.values()));
      }
      put(found, source, matcher.group("name"), protocol.get());
    }
    return found;
  }

  /** The items of a list. YAML's block scalars put them on separate lines. */
  public static List<String> items(String text) {
    return Arrays.stream(text.split(",|\\R"))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  static String name(String source, String text) {
    if (!text.matches(NAME)) {
      throw malformed(source, text, "letters, digits, '.', '_' and '-'");
    }
    return text.toUpperCase(Locale.ROOT);
  }

  private static <T> void put(Map<String, T> found, String source, String name, T value) {
    T earlier = found.put(name(source, name), value);
    if (earlier != null && !earlier.equals(value)) {
      throw new IllegalArgumentException(
          "%s has the name %s twice; give each listener its own".formatted(source, name));
    }
  }

  private static IllegalArgumentException malformed(String source, String item, String expected) {
    return new IllegalArgumentException(
        "%s has \"%s\", must be %s".formatted(source, item, expected));
  }
}
