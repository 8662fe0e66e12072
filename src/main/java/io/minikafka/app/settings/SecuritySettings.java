package io.minikafka.app.settings;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Authentication and authorization, {@code minikafka.security.*}. */
public interface SecuritySettings {
  /**
   * Whether every client must authenticate and ACLs are enforced. Health checks and metrics stay
   * open.
   */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** File with the password of the superuser {@code admin}. Reloaded when it changes. */
  @WithDefault("")
  Optional<String> adminPasswordFile();

  /** Further superusers, separated by semicolons: {@code ops;CN=deploy,O=Example}. */
  @WithDefault("")
  Optional<String> superUsers();

  /**
   * Whether the principal of a client certificate is its common name instead of its whole subject.
   */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean useCommonName();

  /** How long a data port connection may stay unauthenticated. */
  @WithDefault("10000")
  @Range(min = 100, max = 600_000)
  long authenticationTimeoutMs();
}
