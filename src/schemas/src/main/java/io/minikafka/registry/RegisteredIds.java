package io.minikafka.registry;

import io.minikafka.kafkabatch.SchemaIds;

/** The registry, as topics that validate schema IDs see it. */
public record RegisteredIds(BuiltInRegistry registry) implements SchemaIds {
  @Override
  public SchemaIds.Verdict ofId(String subject, int id) {
    return verdict(registry.hasId(subject, id));
  }

  @Override
  public SchemaIds.Verdict ofGuid(String subject, long high, long low) {
    return verdict(registry.hasGuid(subject, high, low));
  }

  private static SchemaIds.Verdict verdict(BuiltInRegistry.Presence presence) {
    return switch (presence) {
      case PRESENT -> SchemaIds.Verdict.REGISTERED;
      case ABSENT -> SchemaIds.Verdict.NOT_REGISTERED;
      case UNKNOWN -> SchemaIds.Verdict.UNAVAILABLE;
    };
  }
}
