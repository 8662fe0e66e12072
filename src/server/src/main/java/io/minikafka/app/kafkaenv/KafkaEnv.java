package io.minikafka.app.kafkaenv;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.app.settings.reader.DerivedSettings;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.text.Printable;
import io.minikafka.topic.TopicSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * What Kafka's variables mean for this broker.
 *
 * @param active false without {@code --kafka-env}
 * @param settings values for settings that the operator has not set
 * @param topicDefaults the defaults that have no setting
 * @param warnings lines for the log
 */
public record KafkaEnv(
    boolean active,
    Map<String, String> settings,
    TopicSettings topicDefaults,
    KafkaSecurity security,
    List<String> warnings) {
  public static final KafkaEnv NONE =
      new KafkaEnv(false, Map.of(), TopicSettings.NONE, KafkaSecurity.NONE, List.of());

  /** Static, because it is made before Quarkus boots and creates the beans that need it. */
  private static volatile KafkaEnv installed = NONE;

  /**
   * Translates the variables.
   *
   * @param root the directory under which the images' fixed paths are looked up
   * @param explicit the value that the operator has given a setting, if any
   * @throws IllegalArgumentException one line that names the variable that cannot be honoured
   */
  public static KafkaEnv of(
      Map<String, String> environment, Path root, Function<String, Optional<String>> explicit) {
    var variables = new KafkaVariables(environment, root, explicit);
    new ClusterVariables(variables).check();
    var listeners = new ListenerVariables(variables);
    KafkaSecurity security = new SecurityVariables(variables, root).translate(listeners.all());
    listeners.translate(security.enabled());
    TopicSettings topicDefaults = new BrokerVariables(variables).translate();
    new DataDirectory(variables, root).translate(environment);
    if (!variables.unread().isEmpty()) {
      variables.warn(
          "Ignoring Kafka settings that have no meaning here: "
              + String.join(", ", variables.unread().stream().map(variables::name).toList()));
    }
    return new KafkaEnv(
        true,
        variables.derived(),
        topicDefaults,
        security,
        variables.warnings().stream().map(Printable::of).toList());
  }

  /** Applies it to this process. Call before the settings are read. */
  public void install() {
    DerivedSettings.install(settings);
    installed = this;
  }

  public static KafkaEnv installed() {
    return installed;
  }

  /**
   * The configs of a group that has none of its own. Kafka's defaults are not added to {@code
   * minikafka.group.defaults}, because the brokers of a cluster compare that setting, also with
   * those of an earlier release.
   */
  public GroupConfig groupDefaults(BrokerSettings settings) {
    return GroupDefaults.of(settings).withKafkaDefaults(active);
  }

  /**
   * A volume outlives a change of the image, and starting empty in it would look like data loss.
   */
  public Optional<String> dataError(Path dataDir) {
    return active && Files.exists(dataDir.resolve("meta.properties"))
        ? Optional.of(
            ("the data directory %s holds Kafka's data, which minikafka cannot read; use an empty"
                    + " directory or volume, and copy the topics with minikafka import")
                .formatted(dataDir))
        : Optional.empty();
  }
}
