package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.format.SchemaType;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What the heap holds of one ID. Only {@link RegistryIndex} changes it; any thread reads it. */
final class SchemaEntry {
  /** The ID is retired, or its text was lost to corruption. */
  static final long NO_TEXT = -1;

  final int id;
  final long guidHigh;
  final long guidLow;
  final long fingerprint;

  /** Of its text in the log. Compaction keeps offsets. */
  volatile long offset = NO_TEXT;

  /** Null if its text was lost. */
  volatile @Nullable SchemaType type;

  volatile List<Reference> references = List.of();
  volatile List<VersionEntry> uses = List.of();
  int textChars;

  SchemaEntry(Meaning meaning) {
    id = meaning.id();
    guidHigh = meaning.guid().getMostSignificantBits();
    guidLow = meaning.guid().getLeastSignificantBits();
    fingerprint = meaning.fingerprint();
  }

  UUID guid() {
    return new UUID(guidHigh, guidLow);
  }

  Meaning meaning() {
    return new Meaning(id, guid(), fingerprint);
  }

  boolean isRetired() {
    return uses.isEmpty();
  }

  boolean hasText() {
    return offset != NO_TEXT;
  }

  boolean isUsed(Scope scope) {
    return uses.stream().anyMatch(use -> scope.includes(use.deleted()));
  }
}
