package io.minikafka.cli.importer;

import io.minikafka.text.TextInput;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;

/**
 * Reads the file of {@code --from-config}. A file that asks for TLS or SASL in a form that is not
 * understood is refused, so that the import never connects without them by mistake.
 */
final class ClientProperties {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";
  private static final String SPRING = "spring.kafka.";

  /** As Kafka Connect, Quarkus and Spring Boot write them. An earlier prefix wins. */
  private static final List<String> PREFIXES =
      List.of(
          "consumer.",
          "admin.",
          "kafka.",
          SPRING + "consumer.properties.",
          SPRING + "consumer.",
          SPRING + "admin.properties.",
          SPRING + "admin.",
          SPRING + "properties.",
          SPRING,
          "producer.",
          SPRING + "producer.properties.",
          SPRING + "producer.");

  private static final Pattern SECURITY = Pattern.compile("security\\.protocol|(ssl|sasl)\\..*");
  private static final Pattern LIBRDKAFKA =
      Pattern.compile("sasl\\.(username|password|mechanisms)|ssl\\.(ca|certificate)\\.location");

  /** Also matches environment variables and JSON. */
  private static final Pattern SECURITY_IN_NAME =
      Pattern.compile("(?i)security.?protocol|sasl.?(mechanism|jaas)");

  private static final Pattern SECURE_PROTOCOL =
      Pattern.compile("(?i)\\bSASL_(SSL|PLAINTEXT)\\b|(^|protocol)\\W*SSL(\\W*$|\")");

  private ClientProperties() {}

  static Map<String, Object> read(Path file) throws IOException {
    SortedMap<String, String> lines = parse(file);
    SortedMap<String, String> settings = new TreeMap<>(lines);
    for (String prefix : PREFIXES) {
      for (var line : lines.subMap(prefix, prefix + Character.MAX_VALUE).entrySet()) {
        String name = line.getKey().substring(prefix.length());
        if (SECURITY.matcher(name).matches()) {
          boolean spring = prefix.startsWith(SPRING);
          String value = spring ? springValue(file, line) : line.getValue();
          settings.putIfAbsent(spring ? springName(name) : name, value);
        }
      }
    }
    check(file, settings);
    if (!settings.containsKey(PROTOCOL)) {
      checkNothingIsIgnored(file, lines);
    }
    if (settings.containsKey(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL)) {
      enableOAuth(settings);
    }
    return new HashMap<>(settings);
  }

  static SortedMap<String, String> parse(Path file) throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(TextInput.read(file)));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": invalid \\u escape; write a backslash as \\\\", e);
    }
    SortedMap<String, String> lines = new TreeMap<>();
    properties.stringPropertyNames().forEach(name -> lines.put(name, properties.getProperty(name)));
    return lines;
  }

  /** Spring's {@code ssl.trust-store-location} is Kafka's {@code ssl.truststore.location}. */
  private static String springName(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replaceFirst("^ssl\\.(key|trust)-?store-?(?=[a-z])", "ssl.$1store.")
        .replaceFirst("^ssl\\.key-?password", "ssl.key.password")
        .replaceFirst("certificate-?chain$", "certificate.chain");
  }

  private static String springValue(Path file, Map.Entry<String, String> line) throws IOException {
    String name = line.getKey();
    String value = line.getValue();
    if (value.matches("(?s).*\\$\\{.+}.*|classpath:.*") || name.endsWith("ssl.bundle")) {
      throw new IOException(
          "%s: only Spring can resolve %s; write the value or the file's path"
              .formatted(file, name));
    }
    return name.endsWith("ocation") ? value.replaceFirst("^file:(//)?", "") : value;
  }

  private static void check(Path file, Map<String, String> settings) throws IOException {
    for (String name : settings.keySet()) {
      if (LIBRDKAFKA.matcher(name).matches()) {
        throw new IOException(
            "%s: %s is a setting of librdkafka; use those of Kafka's Java client"
                .formatted(file, name));
      }
    }
    // Kafka's clients would report an unknown mechanism as a failure to connect.
    String mechanism = settings.getOrDefault(MECHANISM, "PLAIN").strip();
    if (!mechanism.matches("[A-Z0-9_-]+")) {
      throw new IOException(
          "%s: %s is '%s', must be a name such as PLAIN or SCRAM-SHA-512"
              .formatted(file, MECHANISM, mechanism));
    }
    for (String name : settings.keySet()) {
      if (!settings.containsKey(PROTOCOL) && SECURITY.matcher(name).matches()) {
        throw new IOException("%s sets %s but not %s".formatted(file, shown(name), PROTOCOL));
      }
    }
  }

  /** In a line without a separator, the name includes the value, which may be a password. */
  private static String shown(String name) {
    return name.replaceFirst("(?s)(?<=\\w)[^\\w.>-].*", "");
  }

  private static void checkNothingIsIgnored(Path file, Map<String, String> lines)
      throws IOException {
    for (var line : lines.entrySet()) {
      String name = line.getKey();
      String value = line.getValue();
      var inName = SECURITY_IN_NAME.matcher(name);
      boolean named = inName.find();
      if (SECURE_PROTOCOL.matcher(value).find()
          || (named && !value.strip().equalsIgnoreCase("PLAINTEXT"))) {
        String shown = shown(name);
        throw new IOException(
            named && inName.start() > 0 && name.charAt(inName.start() - 1) == '.'
                ? "%s: the prefix '%s' of %s is not known; remove it"
                    .formatted(file, name.substring(0, inName.start()), shown)
                : "%s: %s is not a setting of Kafka's Java client; write lines such as %s=SASL_SSL"
                    .formatted(file, shown, PROTOCOL));
      }
    }
  }

  /**
   * Kafka's clients use only the token endpoints and files that a system property lists, because a
   * server may get client settings from other people. This file is the user's own. A list that the
   * user has set still applies.
   */
  private static void enableOAuth(Map<String, String> settings) {
    settings.putIfAbsent(
        SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
        OAuthBearerLoginCallbackHandler.class.getName());
    allow(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG, settings, ".url");
    allow(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_FILES_CONFIG, settings, ".file");
  }

  private static void allow(String property, Map<String, String> settings, String suffix) {
    List<String> values =
        settings.entrySet().stream()
            .filter(one -> one.getKey().startsWith("sasl.oauthbearer."))
            .filter(one -> one.getKey().endsWith(suffix))
            .map(one -> one.getValue().strip())
            .toList();
    System.getProperties().putIfAbsent(property, String.join(",", values));
  }
}
