package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** The decoding and encoding of records, {@code minikafka.schema-registry.*}. */
public interface SchemaRegistrySettings {
  /**
   * An [outside registry](../develop/schemas.md#use-an-outside-registry) to use instead of the
   * built-in one.
   */
  @Shared
  @WithDefault("")
  Optional<String> url();

  /** User for Basic authentication. */
  @Local
  @WithDefault("")
  Optional<String> user();

  /** File with the password of {@code minikafka.schema-registry.user}. */
  @Local
  @WithDefault("")
  Optional<String> passwordFile();

  /** File with a bearer token, instead of a user. It is read for each request. */
  @Local
  @WithDefault("")
  Optional<String> tokenFile();

  /** PEM file with the registry's private CA. */
  @Local
  @WithDefault("")
  Optional<String> caFile();

  /** Limit for each request. */
  @Local
  @WithDefault("3000")
  @Range(min = 100, max = 60_000)
  int timeoutMs();
}
