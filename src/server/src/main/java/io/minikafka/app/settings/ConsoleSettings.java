package io.minikafka.app.settings;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** The web console, {@code minikafka.console.*}. */
public interface ConsoleSettings {
  /** Whether the HTTP port serves the [console](../operate/console.md). */
  @Shared
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** Whether the console refuses all changes. */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean readOnly();

  /** Further host names that it responds to, separated by commas, or {@code *}. */
  @Local
  @WithDefault("")
  Optional<String> allowedHosts();

  /** How long a login lasts. */
  @Local
  @WithDefault("28800000")
  @Range(min = 1000, max = 30 * Range.DAY_MS)
  long sessionTimeoutMs();
}
