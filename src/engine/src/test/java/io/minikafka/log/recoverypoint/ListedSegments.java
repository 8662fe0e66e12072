package io.minikafka.log.recoverypoint;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** The remote segments of a directory that has no uploads or readers. */
public record ListedSegments(Supplier<Collection<UUID>> ids)
    implements BucketBackup.RemoteSegments {
  @Override
  public Optional<Set<UUID>> inUse() {
    return Optional.of(Set.copyOf(ids.get()));
  }
}
