package io.minikafka.cli.produce;

import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.client.ServerAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** With which schemas {@code produce} encodes, and where it finds the broker's HTTP port. */
final class SchemaOptions {
  static final String NEEDS_ADMIN =
      "with --broker, schemas need --admin: the same broker's HTTP port";

  private static final Pattern SCHEMA =
      Pattern.compile("(?:(.+)@)?(?:latest|([1-9][0-9]{0,8}))", Pattern.DOTALL);

  @Option(
      names = "--value-schema",
      paramLabel = "SCHEMA",
      description =
          "Encode values from JSON with the broker's schema registry. SCHEMA is latest or a version of TOPIC-value, or SUBJECT[@VERSION].")
  @Nullable String value;

  @Option(
      names = "--key-schema",
      paramLabel = "SCHEMA",
      description = "The same for keys, with TOPIC-key.")
  @Nullable String key;

  @Option(
      names = "--value-message",
      paramLabel = "NAME",
      description = "The Protobuf message of values. Default: the first in the schema.")
  String valueMessage = "";

  @Option(names = "--key-message", paramLabel = "NAME", description = "The same for keys.")
  String keyMessage = "";

  @Option(
      names = "--admin",
      order = 92,
      paramLabel = "HOST:PORT",
      defaultValue = "${env:MINIKAFKA_ADMIN}",
      converter = BrokerOption.Address.class,
      description =
          "The broker's HTTP port, for schemas and schedules. Default: $MINIKAFKA_ADMIN, or localhost:8080 with the default --broker.")
  @Nullable ServerAddress admin;

  boolean encodes() {
    return key != null || value != null;
  }

  boolean hasMessageWithoutSchema() {
    return (key == null && !keyMessage.isEmpty()) || (value == null && !valueMessage.isEmpty());
  }

  /** Another broker's registry would give wrong ids, so the port is never guessed from --broker. */
  Optional<ServerAddress> admin(BrokerOption broker) {
    return Optional.ofNullable(admin)
        .or(() ->
            broker.address.equals(new ServerAddress("localhost", 9092))
                ? Optional.of(new ServerAddress("localhost", 8080))
                : Optional.empty());
  }

  Optional<SchemaSelector> keySchema() {
    return Optional.ofNullable(key).map(text -> selector(text, keyMessage));
  }

  Optional<SchemaSelector> valueSchema() {
    return Optional.ofNullable(value).map(text -> selector(text, valueMessage));
  }

  private static SchemaSelector selector(String text, String message) {
    var selector = SchemaSelector.newBuilder().setMessageType(message);
    Matcher parts = SCHEMA.matcher(text);
    if (!parts.matches()) {
      return selector.setSubject(text).build();
    }
    Optional.ofNullable(parts.group(1)).ifPresent(selector::setSubject);
    Optional.ofNullable(parts.group(2)).map(Integer::valueOf).ifPresent(selector::setVersion);
    return selector.build();
  }
}
