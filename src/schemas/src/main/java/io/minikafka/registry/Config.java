package io.minikafka.registry;

import java.util.Optional;

/** The config of the registry or of a subject. An empty value is inherited. */
public record Config(
    Optional<CompatibilityLevel> compatibility,
    Optional<Boolean> normalize,
    Optional<Boolean> validateNewSchemas) {
  public static final Config EMPTY =
      new Config(Optional.empty(), Optional.empty(), Optional.empty());
  static final Config DEFAULT =
      new Config(Optional.of(CompatibilityLevel.BACKWARD), Optional.empty(), Optional.empty());

  Config over(Config inherited) {
    return new Config(
        compatibility.or(inherited::compatibility),
        normalize.or(inherited::normalize),
        validateNewSchemas.or(inherited::validateNewSchemas));
  }
}
