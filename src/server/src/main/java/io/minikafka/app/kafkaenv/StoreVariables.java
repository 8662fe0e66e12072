package io.minikafka.app.kafkaenv;

import io.minikafka.protocol.StorePasswords;
import io.minikafka.text.PasswordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the key store and the trust store, by Kafka's properties or by the images' {@code
 * _FILENAME} and {@code _CREDENTIALS} variables. A store's type is recognized from its content.
 */
final class StoreVariables {
  private final KafkaVariables variables;
  private final Path secrets;

  /** A password, or the file that holds it; empty if there is neither. */
  private record Password(Optional<Path> file, String text) {
    String read() throws IOException {
      return file.isPresent() ? PasswordFile.read(file.get()) : text;
    }

    @Override
    public String toString() {
      return "Password[hidden]";
    }
  }

  private record Store(Optional<String> location, Password password, Password keyPassword) {
    StorePasswords read() throws IOException {
      String store = password.read();
      String key = keyPassword.read();
      return new StorePasswords(store, key.isEmpty() ? store : key);
    }
  }

  StoreVariables(KafkaVariables variables, Path root) {
    this.variables = variables;
    this.secrets = root.resolve("etc/kafka/secrets");
  }

  /** Derives the certificate of these listeners, and returns its passwords. */
  StorePasswords.Source keyStore(List<String> listeners) {
    return translate("keystore", listeners, "minikafka.tls.cert-file", "minikafka.tls.key-file");
  }

  /** Derives the CAs of these listeners' clients, and returns their password. */
  StorePasswords.Source trustStore(List<String> listeners) {
    return translate("truststore", listeners, "minikafka.tls.client-ca-file");
  }

  private StorePasswords.Source translate(String kind, List<String> listeners, String... settings) {
    if (listeners.isEmpty()) {
      return StorePasswords.Source.NONE;
    }
    List<Store> stores = listeners.stream().map(one -> store(kind, one)).distinct().toList();
    if (variables.explicit(settings[0]).isPresent()) {
      return StorePasswords.Source.NONE;
    }
    if (stores.size() > 1) {
      throw new IllegalArgumentException(
          "the listeners %s have different ssl.%s settings, but minikafka has one %s for all"
              .formatted(String.join(", ", listeners), kind, kind));
    }
    Store store = stores.getFirst();
    if (store.location.isEmpty()) {
      throw new IllegalArgumentException(
          "the listener %s needs %s or %s"
              .formatted(
                  listeners.getFirst(),
                  variables.name("ssl." + kind + ".location"),
                  variables.name("ssl." + kind + ".filename")));
    }
    for (String setting : settings) {
      variables.set(setting, store.location.get());
    }
    return store::read;
  }

  private Store store(String kind, String listener) {
    String prefix = "ssl." + kind;
    var _ = variables.get(variables.keyFor(listener, prefix + ".type"));
    String key = variables.keyFor(listener, prefix + ".location");
    Optional<String> location = variables.get(key);
    return new Store(
        secret(prefix + ".filename", key, location).map(Path::toString).or(() -> location),
        password(prefix, listener),
        kind.equals("keystore")
            ? password("ssl.key", listener)
            : new Password(Optional.empty(), ""));
  }

  private Password password(String prefix, String listener) {
    String key = variables.keyFor(listener, prefix + ".password");
    Optional<String> text = variables.password(key);
    Optional<Path> file = secret(prefix + ".credentials", key, text);
    // Users put the password itself here by mistake, so the error must not show the value.
    if (file.filter(path -> !Files.exists(path)).isPresent()) {
      throw variables.refuse(prefix + ".credentials", "must name a file in " + secrets);
    }
    return new Password(file, file.isPresent() ? "" : text.orElse(""));
  }

  /** The file that an image's variable names. As there, it replaces the general property. */
  private Optional<Path> secret(String imageKey, String propertyKey, Optional<String> property) {
    return variables
        .get(imageKey)
        .map(name -> Path.of(secrets + "/" + name))
        .filter(
            path -> property.isEmpty() || (propertyKey.startsWith("ssl.") && Files.exists(path)));
  }
}
