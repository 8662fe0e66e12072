package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.Setting;
import io.minikafka.text.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Variables of the environment that look like settings and are none. They are told of and not
 * refused: others than who starts the broker put variables there. What Kubernetes puts there for a
 * Service called minikafka is not told of.
 *
 * <p>Stateless; any thread.
 */
public final class UnreadVariables {
  private static final String PREFIX = "MINIKAFKA_";

  /** Kafka's container images take their settings from variables with this prefix. */
  private static final Pattern KAFKA_PREFIX = Pattern.compile("^KAFKA_(?:CFG_)?");

  /** Variables that have another purpose, most of them for the command line. */
  private static final Set<String> OTHERS =
      Set.of(
          "KAFKA_HOME",
          SettingNormalizer.IMAGE_DATA_DIR,
          DefaultHost.IMAGE_VARIABLE,
          "MINIKAFKA_BROKER",
          "MINIKAFKA_ADMIN",
          "MINIKAFKA_TRACE",
          "MINIKAFKA_TLS",
          "MINIKAFKA_CA_FILE",
          "MINIKAFKA_CLIENT_CERT_FILE",
          "MINIKAFKA_CLIENT_KEY_FILE",
          "MINIKAFKA_CA_PASSWORD_FILE",
          "MINIKAFKA_CLIENT_CERT_PASSWORD_FILE",
          "MINIKAFKA_TLS_SERVER_NAME",
          "MINIKAFKA_TOKEN",
          "MINIKAFKA_TOKEN_FILE",
          "MINIKAFKA_USER",
          "MINIKAFKA_PASSWORD",
          "MINIKAFKA_PASSWORD_FILE",
          "MINIKAFKA_SASL_MECHANISM");

  /** The variables of a Service, but for the one that ends in _PORT. */
  private static final Pattern OF_A_SERVICE =
      Pattern.compile(
          "\\w+_(?:SERVICE_HOST|SERVICE_PORT(?:_\\w+)?|PORT_\\d+_(?:TCP|UDP|SCTP)(?:_\\w+)?)");

  /** What that one is, which may have the name of a setting. */
  private static final Pattern ADDRESS_OF_A_SERVICE = Pattern.compile("(?:tcp|udp|sctp)://.*");

  private UnreadVariables() {}

  /** A line for each, by name. */
  public static List<String> warnings(Map<String, String> environment) {
    Map<String, String> ours = new TreeMap<>(environment);
    ours.keySet()
        .removeIf(name -> !(name.startsWith(PREFIX) || isKafkas(name)) || OTHERS.contains(name));
    ours.entrySet().removeIf(UnreadVariables::isOfAService);
    if (ours.isEmpty()) {
      return List.of();
    }
    Set<String> known = new TreeSet<>();
    for (String setting : Setting.ALL.keySet()) {
      known.add(variable(setting));
    }
    List<String> warnings = new ArrayList<>();
    for (String name : ours.keySet()) {
      if (!known.contains(name)) {
        warnings.add(
            "Ignoring unknown environment variable %s%s"
                .formatted(
                    name,
                    suggestion(name, known)
                        .map("; did you mean %s?"::formatted)
                        .orElse("; see docs/reference/settings.md")));
      }
    }
    return List.copyOf(warnings);
  }

  private static Optional<String> suggestion(String name, Set<String> known) {
    return isKafkas(name)
        ? SettingsFile.equivalent(KAFKA_PREFIX.matcher(name).replaceFirst(""))
            .map(UnreadVariables::variable)
        : Spelling.nearest(name, known, (name.length() - PREFIX.length()) / 3);
  }

  private static boolean isKafkas(String name) {
    return KAFKA_PREFIX.matcher(name).lookingAt();
  }

  private static String variable(String setting) {
    return setting.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }

  /** Whether Kubernetes has injected the variable. */
  public static boolean isOfAService(Map.Entry<String, String> variable) {
    return OF_A_SERVICE.matcher(variable.getKey()).matches()
        || (variable.getKey().endsWith("_PORT")
            && ADDRESS_OF_A_SERVICE.matcher(variable.getValue()).matches());
  }
}
