package io.minikafka.app.kafkaenv;

import io.minikafka.security.login.User;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the PLAIN users of a listener, in the places and the order in which Kafka looks. */
final class PlainUsers {
  private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
  private static final String USER_PREFIX = "user_";
  private static final String CONFIG = "sasl.jaas.config";
  private static final Pattern FILE_OPTION =
      Pattern.compile("-Djava\\.security\\.auth\\.login\\.config==?[\"']?(?:file:)?([^\\s\"']+)");

  private final KafkaVariables variables;

  PlainUsers(KafkaVariables variables) {
    this.variables = variables;
  }

  /** The passwords by user; at least one. */
  Map<String, String> of(String listener) {
    String own = KafkaVariables.scoped(listener, "plain." + CONFIG);
    Optional<Path> file = variables.has(own) ? Optional.empty() : file();
    if (file.isPresent()) {
      return inFile(file.get(), listener);
    }
    // Kafka's broker ignores the general variable, but many compose files put the users there.
    String key = variables.has(own) || !variables.has(CONFIG) ? own : CONFIG;
    String source = variables.name(key);
    return users(source, Jaas.modules(source, variables.get(key).orElse("")), listener);
  }

  private Optional<Path> file() {
    Optional<Path> file =
        FILE_OPTION
            .matcher(variables.peek("opts").orElse(""))
            .results()
            .map(option -> Path.of(option.group(1)))
            .reduce((_, last) -> last);
    file.ifPresent(_ -> variables.get("opts"));
    return file;
  }

  private Map<String, String> inFile(Path file, String listener) {
    String text;
    try {
      text = TextInput.read(file);
    } catch (IOException e) {
      String why =
          switch (e) {
            case NoSuchFileException _ -> "it does not exist";
            case AccessDeniedException _ -> "permission denied";
            default -> String.valueOf(e.getMessage());
          };
      throw variables.refuse("opts", "names %s, which cannot be read: %s".formatted(file, why));
    }
    var sections = Jaas.sections(file.toString(), text);
    List<Jaas.Module> modules =
        sections.getOrDefault(
            listener.toLowerCase(Locale.ROOT) + ".KafkaServer",
            sections.getOrDefault("KafkaServer", List.of()));
    Map<String, String> users = users("the KafkaServer section of " + file, modules, listener);
    // Taken literally, the placeholder would become a password that anyone can guess.
    if (users.values().stream().anyMatch(password -> password.contains("${"))) {
      throw new IllegalArgumentException(
          file + " has a password with a ${...} placeholder, which is not supported");
    }
    return users;
  }

  private static Map<String, String> users(
      String source, List<Jaas.Module> modules, String listener) {
    Map<String, String> users = new TreeMap<>();
    for (Jaas.Module module : modules) {
      if (module.className().equals(MODULE)) {
        module
            .options()
            .forEach((option, password) -> {
              if (option.startsWith(USER_PREFIX)) {
                users.putIfAbsent(option.substring(USER_PREFIX.length()), password);
              }
            });
      }
    }
    if (users.isEmpty()) {
      throw new IllegalArgumentException(
          "the listener %s uses PLAIN, but %s has no %s with user_NAME=\"PASSWORD\""
              .formatted(listener, source, MODULE));
    }
    users.forEach((name, password) -> {
      Optional<String> error =
          User.configuredNameError(name).or(() -> User.passwordError(password));
      if (error.isPresent()) {
        throw new IllegalArgumentException(
            "%s has an invalid user '%s': %s".formatted(source, name, error.get()));
      }
    });
    return users;
  }
}
