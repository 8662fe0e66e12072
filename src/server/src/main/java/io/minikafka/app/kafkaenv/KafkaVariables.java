package io.minikafka.app.kafkaenv;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.minikafka.app.settings.reader.SettingBounds;
import io.minikafka.app.settings.reader.UnreadVariables;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The input and output of a translation: Kafka's variables, a record of which were read, and the
 * settings and warnings derived so far.
 *
 * <p>A key is the name of Kafka's property with a dot for every run of other characters. The images
 * write '_' as two underscores and '-' as three, and users often forget that.
 */
final class KafkaVariables {
  /** Apache's image reads this file, and lets the variables override it. */
  private static final String MOUNTED_FILE = "mnt/shared/config/server.properties";

  private final Map<String, Variable> byKey = new TreeMap<>();
  private final Set<String> read = new HashSet<>();
  private final Map<String, String> derived = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final Function<String, Optional<String>> explicit;

  private record Variable(String name, String value) {}

  KafkaVariables(
      Map<String, String> environment, Path root, Function<String, Optional<String>> explicit) {
    this.explicit = explicit;
    Properties file = load(root.resolve(MOUNTED_FILE));
    file.stringPropertyNames().forEach(name -> add(name, name, file.getProperty(name)));
    Map<String, Variable> fromFile = new TreeMap<>(byKey);
    byKey.clear();
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      String name = variable.getKey();
      if ((name.startsWith("KAFKA_") || name.equals("CLUSTER_ID"))
          && !UnreadVariables.isOfAService(variable)) {
        // KAFKA_CFG_ is Bitnami's prefix. Ignoring it could drop a SASL listener's protection.
        add(name.replaceFirst("^KAFKA_(CFG_)?", ""), name, variable.getValue());
      }
    }
    fromFile.forEach(byKey::putIfAbsent);
  }

  private static Properties load(Path file) {
    Properties properties = new Properties();
    try {
      if (Files.exists(file)) {
        properties.load(new StringReader(TextInput.read(file)));
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException("cannot read %s: %s".formatted(file, e.getMessage()), e);
    }
    return properties;
  }

  private void add(String property, String name, String value) {
    if (!value.isBlank()) {
      Variable other = byKey.put(key(property), new Variable(name, value.strip()));
      if (other != null && !other.value.equals(value.strip())) {
        throw new IllegalArgumentException(
            "%s and %s set the same property to different values".formatted(other.name, name));
      }
    }
  }

  static String key(String property) {
    return property.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", ".");
  }

  /** The key that overrides another for one listener. */
  static String scoped(String listener, String key) {
    return key("listener.name." + listener + "." + key);
  }

  /** The name that the operator has used, or would use. */
  String name(String key) {
    Variable variable = byKey.get(key);
    return variable != null
        ? variable.name
        : "KAFKA_" + key.toUpperCase(Locale.ROOT).replace('.', '_');
  }

  boolean has(String key) {
    return byKey.containsKey(key);
  }

  /** The key that applies to a listener. The general one counts as read if it is overridden. */
  String keyFor(String listener, String key) {
    if (!has(scoped(listener, key))) {
      return key;
    }
    read.add(key);
    return scoped(listener, key);
  }

  /** The same for one SASL mechanism of a listener. */
  String keyFor(String listener, String mechanism, String key) {
    String own = scoped(listener, mechanism + "." + key);
    String general = keyFor(listener, key);
    if (!has(own)) {
      return general;
    }
    markRead(general);
    return own;
  }

  /** The value, without counting it as read. */
  Optional<String> peek(String key) {
    // An env file passes quotes on, and a YAML block scalar passes on line continuations.
    return Optional.ofNullable(byKey.get(key))
        .map(variable -> variable.value.replaceAll("\\\\\\h*\\R\\h*", ""))
        .map(value -> value.replaceFirst("(?s)^([\"'])(.*)\\1$", "$2").strip())
        .filter(value -> !value.isEmpty());
  }

  Optional<String> get(String key) {
    markRead(key);
    return peek(key);
  }

  /** The value with any quotes that it has. */
  Optional<String> password(String key) {
    markRead(key);
    return Optional.ofNullable(byKey.get(key)).map(Variable::value);
  }

  private void markRead(String key) {
    read.add(key);
    Variable variable = byKey.get(key);
    // Taken literally, the placeholder would become a password that anyone can guess.
    if (variable != null && has("config.providers") && variable.value.contains("${")) {
      throw refuse(key, "refers to a config provider, which is not supported; give the value");
    }
  }

  OptionalLong number(String key) {
    Optional<String> text = get(key);
    try {
      return text.isPresent() ? OptionalLong.of(Long.parseLong(text.get())) : OptionalLong.empty();
    } catch (NumberFormatException e) {
      throw malformed(key, "a whole number");
    }
  }

  Optional<Boolean> flag(String key) {
    Optional<String> text = get(key);
    if (text.isPresent() && !text.get().matches("(?i)true|false")) {
      throw malformed(key, "true or false");
    }
    return text.map(Boolean::parseBoolean);
  }

  /** Whether the key is present and nothing has read it. */
  boolean isUnread(String key) {
    return has(key) && !read.contains(key);
  }

  /** The keys that nothing has read, in order. */
  List<String> unread() {
    return byKey.keySet().stream().filter(key -> !read.contains(key)).toList();
  }

  /** The value that the operator has given a setting. */
  Optional<String> explicit(String setting) {
    return explicit.apply(setting);
  }

  /** Derives a setting, unless the operator has set it. */
  void set(String setting, Object value) {
    if (explicit(setting).isEmpty()) {
      derived.put(setting, value.toString());
    }
  }

  /** Derives a numeric setting from a key, if that is present, within the setting's range. */
  void setNumber(String setting, String key) {
    OptionalLong given = number(key);
    if (given.isEmpty()) {
      return;
    }
    TimeUnit unit =
        key.endsWith(".hours") ? HOURS : key.endsWith(".minutes") ? MINUTES : MILLISECONDS;
    long wanted = unit.toMillis(given.getAsLong());
    long valid =
        SettingBounds.nearestValid(setting, wanted).orElseThrow(() -> malformed(key, "at least 0"));
    if (wanted >= 0 && valid != wanted && explicit(setting).isEmpty()) {
      warn("%s is outside the range of %s; using %d".formatted(name(key), setting, valid));
    }
    set(setting, valid);
  }

  /** The explicit or derived value of a setting, if it is a number. */
  OptionalLong numberOfSetting(String setting) {
    String text = explicit(setting).orElse(derived.getOrDefault(setting, ""));
    return text.matches("[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }

  void warn(String line) {
    warnings.add(line);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  Map<String, String> derived() {
    return Map.copyOf(derived);
  }

  IllegalArgumentException refuse(String key, String why) {
    return new IllegalArgumentException(name(key) + " " + why);
  }

  /** Quotes the value, so not for secrets. Further lines may be other variables, run together. */
  IllegalArgumentException malformed(String key, String expected) {
    return refuse(
        key,
        "is \"%s\", must be %s"
            .formatted(peek(key).orElse("").replaceFirst("(?s)\\R.*", "..."), expected));
  }
}
