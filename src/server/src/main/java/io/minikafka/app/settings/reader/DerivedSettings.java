package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.ChangedSettings;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * The settings that {@code serve --kafka-env} derives from Kafka's variables. The config library
 * creates its sources itself, as services, so the values are static. They contain no secrets.
 */
public final class DerivedSettings implements ConfigSource {
  /** Above the program's own application.properties, and below all that an operator sets. */
  static final int ORDINAL = 255;

  private static volatile Map<String, String> values = Map.of();

  /** Call before the settings are read. */
  public static void install(Map<String, String> derived) {
    values = Map.copyOf(derived);
  }

  @Override
  public Set<String> getPropertyNames() {
    return values.keySet();
  }

  @Override
  public @Nullable String getValue(String name) {
    return values.get(name);
  }

  /** {@link ChangedSettings} recognizes the environment by the first word. */
  @Override
  public String getName() {
    return "Environment (--kafka-env)";
  }

  @Override
  public int getOrdinal() {
    return ORDINAL;
  }
}
