package io.minikafka.app.settings;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Authentication and authorization, {@code minikafka.security.}. */
public interface SecuritySettings {
  /** Whether every client must authenticate. */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** File with the password of the superuser admin; reloaded when it changes. */
  @WithDefault("")
  Optional<String> adminPasswordFile();

  /** Further superusers, separated by semicolons because certificate subjects contain commas. */
  @WithDefault("")
  Optional<String> superUsers();

  /** Whether a client certificate's principal is its common name instead of its whole subject. */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean useCommonName();

  /** How long a data port connection may stay unauthenticated. */
  @WithDefault("10000")
  long authenticationTimeoutMs();
}
