package io.minikafka.app.settings;

import io.smallrye.config.SmallRyeConfig;
import java.io.File;
import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the settings that take any text, and so would take a mistake literally. Stateless. */
public final class TextSettings {
  private static final String COMMENT = "put a comment on its own line";

  private static final Pattern WITH_COMMENT = Pattern.compile(".*\\s#.*");
  private static final Pattern HOST_NAME = Pattern.compile("(?:[\\p{L}\\p{N}_-]+\\.?)++");
  private static final Pattern LISTENER =
      Pattern.compile("(?:\\w+://)?(?:\\[(?<v6>[^]]+)]|(?<host>[\\w.-]*))(?::(?<port>\\d+))?/?");

  private TextSettings() {}

  public static boolean isPath(String name) {
    return name.endsWith("-dir") || name.endsWith("-file");
  }

  /** One line for each host or path that is rejected. */
  public static List<String> errors(SmallRyeConfig config) {
    List<String> errors = new ArrayList<>();
    // The other hosts default to the first, and one mistake gets one message.
    Set<String> seen = new HashSet<>(Set.of(""));
    for (String prefix : List.of("minikafka.", "minikafka.advertised-", "quarkus.http.")) {
      String host = value(config, prefix + "host").strip();
      if (seen.add(host) && !isHost(host)) {
        errors.add(line(prefix + "host", host, hostHint(host, prefix + "port")));
      }
    }
    for (String name : Setting.ALL.keySet()) {
      if (isPath(name)) {
        String path = value(config, name);
        pathHint(path)
            .filter(_ -> !new File(path).exists())
            .ifPresent(hint -> errors.add(line(name, path, hint)));
      }
    }
    return errors;
  }

  /** One line for each value that is used as written but looks like a mistake. */
  public static List<String> warnings(SmallRyeConfig config) {
    List<String> warnings = new ArrayList<>();
    for (String name : Setting.ALL.keySet()) {
      String value = value(config, name);
      if (isPath(name) && pathHint(value).isPresent()) {
        String hint =
            "using %s because it exists; move it before you correct the setting"
                .formatted(new File(value).getAbsolutePath());
        warnings.add(line(name, value, hint));
      } else if (WITH_COMMENT.matcher(value).matches()) {
        warnings.add(line(name, value, "the # is part of the value, so " + COMMENT));
      }
    }
    return warnings;
  }

  private static Optional<String> pathHint(String path) {
    if (path.isEmpty()) {
      return Optional.empty();
    }
    if (path.matches(".*\\s[#;].*")) {
      return Optional.of(COMMENT);
    }
    if (path.startsWith("~")) {
      return Optional.of("use an absolute path");
    }
    if (path.matches("(.*/)?\\$[A-Z_(].*")) {
      return Optional.of("write a variable as ${NAME}");
    }
    if (path.matches("file:/.*|\\w+://.*")) {
      return Optional.of("use a path, not a URL");
    }
    return path.matches(".*,\\s*/.*") ? Optional.of("use one path, not a list") : Optional.empty();
  }

  static boolean isHost(String host) {
    if (!host.contains(":")) {
      return HOST_NAME.matcher(host).matches();
    }
    try {
      // The zone may name an interface of the clients' machines.
      var _ = Inet6Address.ofLiteral(host.replaceFirst("%[\\w.-]+", ""));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static String hostHint(String value, String portSetting) {
    Matcher listener = LISTENER.matcher(value);
    if (listener.matches()) {
      String named = Objects.requireNonNullElse(listener.group("v6"), listener.group("host"));
      String host = named.isEmpty() ? "0.0.0.0" : named;
      String port = listener.group("port");
      if (isHost(host)) {
        return "use " + host + (port == null ? "" : ", and set " + portSetting + " to " + port);
      }
    }
    return "use one host name or IP address";
  }

  private static String value(SmallRyeConfig config, String name) {
    return Objects.requireNonNullElse(config.getConfigValue(name).getValue(), "");
  }

  private static String line(String name, String value, String hint) {
    return "%s is \"%s\"; %s".formatted(name, value, hint);
  }
}
