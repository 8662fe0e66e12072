package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.TextSettings;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfig;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Reads {@link BrokerSettings} from where the service will read them, without booting it, so that a
 * wrong value is one line on the terminal and not a stack trace in a log.
 *
 * <p>Stateless; any thread.
 */
public final class SettingsReader {
  private SettingsReader() {}

  /** What reading gave. */
  public sealed interface Outcome {
    /**
     * Settings within their bounds.
     *
     * @param config also holds the Quarkus properties
     */
    record Valid(BrokerSettings settings, SmallRyeConfig config) implements Outcome {}

    /** At least one line that names a setting, its value and what it must be. */
    record Refused(List<String> problems) implements Outcome {}
  }

  /**
   * Looks up what a flag, a variable or a file has set, without validating it. Sources that cannot
   * be read count as empty, since {@link #read} reports them.
   */
  public static Function<String, Optional<String>> explicitValues() {
    SmallRyeConfig config;
    try {
      config = ConfigUtils.configBuilder().build();
    } catch (ServiceConfigurationError | IllegalArgumentException | NoSuchElementException e) {
      return _ -> Optional.empty();
    }
    return name ->
        Optional.of(config.getConfigValue(name))
            .filter(value -> value.getSourceOrdinal() > DerivedSettings.ORDINAL)
            .map(ConfigValue::getValue)
            .filter(value -> !value.isBlank());
  }

  /** Whether the running broker has this setting from the operator, also through Kafka's name. */
  public static boolean isGiven(String name) {
    return isGiven(ConfigProvider.getConfig(), name);
  }

  /** An empty value counts as given. */
  public static boolean isGiven(Config config, String name) {
    var found = config.getConfigValue(name);
    return found.getValue() != null && found.getSourceOrdinal() >= DerivedSettings.ORDINAL;
  }

  /** Reads system properties, environment and configuration files as they are now. */
  public static Outcome read() {
    Thread.ofPlatform()
        .daemon()
        .name("minikafka-preload")
        .start(() -> parseAnnotations(BrokerSettings.class));
    SmallRyeConfig config;
    try {
      config = ConfigUtils.configBuilder().withMapping(BrokerSettings.class).build();
    } catch (ConfigValidationException e) {
      return new Outcome.Refused(ConfigProblems.inWords(e));
    } catch (ServiceConfigurationError e) {
      return new Outcome.Refused(
          List.of(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage())));
    } catch (IllegalArgumentException | NoSuchElementException e) {
      // An expression that names nothing, or a file that cannot be parsed.
      return new Outcome.Refused(List.of(ConfigProblems.inOneLine(String.valueOf(e.getMessage()))));
    }
    BrokerSettings settings = config.getConfigMapping(BrokerSettings.class);
    List<String> violations = new ArrayList<>(SettingBounds.violations(config));
    violations.addAll(TextSettings.errors(config));
    return violations.isEmpty()
        ? new Outcome.Valid(settings, config)
        : new Outcome.Refused(violations);
  }

  /**
   * Validation needs these annotations, and Java caches them. Parsing takes tens of milliseconds,
   * which a second core can spend while the configuration sources are loaded.
   */
  private static void parseAnnotations(Class<?> group) {
    for (Method method : group.getDeclaredMethods()) {
      var _ = method.getAnnotations();
      Class<?> type = method.getReturnType();
      if (type.isInterface() && type.getPackageName().equals(group.getPackageName())) {
        parseAnnotations(type);
      }
    }
  }
}
