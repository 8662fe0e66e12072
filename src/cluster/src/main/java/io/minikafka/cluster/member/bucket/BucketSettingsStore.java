package io.minikafka.cluster.member.bucket;

import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.member.Election;
import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.membership.StoredSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** A cluster's {@link StoredSettings} in one object. */
final class BucketSettingsStore implements SharedSettingsStore {
  private static final int MAX_BYTES = 1 << 20;

  private final ConditionalBucket bucket;
  private final String key;
  private final Election election;
  private final CachedRead<Optional<Tagged>> object;

  BucketSettingsStore(
      ConditionalBucket bucket, String key, Election election, LongSupplier nanoClock) {
    this.bucket = bucket;
    this.key = key;
    this.election = election;
    this.object =
        new CachedRead<>(() -> bucket.read(key, MAX_BYTES), Duration.ofSeconds(5), nanoClock);
  }

  @Override
  public Optional<StoredSettings> read() throws IOException {
    return decode(election.holdsLease() ? object.refresh() : object.get());
  }

  @Override
  public Optional<StoredSettings> update(Change change) throws IOException {
    Optional<Tagged> current = object.refresh();
    Optional<StoredSettings> stored = decode(current);
    StoredSettings next = change.apply(stored);
    if (!stored.equals(Optional.of(next))) {
      Optional<String> etag =
          current.isEmpty()
              ? bucket.create(key, next.encode())
              : bucket.replace(key, current.get().etag(), next.encode());
      if (etag.isEmpty()) {
        throw new IOException("another broker has just changed the cluster's settings");
      }
      object.set(Optional.of(new Tagged(next.encode(), etag.get())));
    }
    return stored;
  }

  private Optional<StoredSettings> decode(Optional<Tagged> stored) throws IOException {
    try {
      return stored.isEmpty()
          ? Optional.empty()
          : Optional.of(StoredSettings.decode(stored.get().content()));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s/%s is corrupt; delete it, and the next leader stores its settings"
              .formatted(bucket, key),
          e);
    }
  }
}
