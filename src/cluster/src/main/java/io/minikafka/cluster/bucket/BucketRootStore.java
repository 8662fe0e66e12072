package io.minikafka.cluster.bucket;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.ledger.RootStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stores the root record as an {@link Envelope} with {@code u64 version, u64 nonce, record}. The
 * random nonce gives every write different bytes. An old ETag therefore never matches again, and a
 * broker that reads the object back can recognize its own write.
 */
final class BucketRootStore implements RootStore {
  private record Seen(long version, @Nullable String etag) {}

  private final ObjectStore store;
  private final Watermark watermark;
  private final RandomGenerator random;
  private volatile Seen seen = new Seen(ABSENT, null);

  BucketRootStore(ObjectStore store, Watermark watermark, RandomGenerator random) {
    this.store = store;
    this.watermark = watermark;
    this.random = random;
  }

  @Override
  public Optional<Versioned> read() throws IOException {
    long expected = watermark.rootVersion();
    Optional<Tagged> found = store.read(ObjectKeys.ROOT);
    if (found.isEmpty()) {
      if (expected == ABSENT && store.list(ObjectKeys.LEDGERS).isEmpty()) {
        return Optional.empty();
      }
      // The record must exist, because it is created before any ledger. It may have been created
      // just after the first read, so read it again before reporting it as lost.
      found = store.read(ObjectKeys.ROOT);
    }
    Tagged object = found.orElseThrow(() -> store.missing(ObjectKeys.ROOT));
    ByteBuffer in = Envelope.decode(store, ObjectKeys.ROOT, object.content());
    long version = in.getLong();
    if (version < expected) {
      throw new IOException(
          "%s went back from version %d to %d; the bucket has lost data"
              .formatted(store.name(ObjectKeys.ROOT), expected, version));
    }
    byte[] value = new byte[in.position(2 * Long.BYTES).remaining()];
    in.get(value);
    remember(version, object.etag());
    return Optional.of(new Versioned(value, version));
  }

  @Override
  public boolean compareAndSet(long expectedVersion, byte[] value) throws IOException {
    if (seen.version != expectedVersion) {
      var _ = read();
    }
    Seen current = seen;
    if (current.version != expectedVersion) {
      return false;
    }
    long version = expectedVersion + 1;
    byte[] object =
        Envelope.encode(
            ObjectKeys.ROOT,
            2 * Long.BYTES + value.length,
            out -> out.putLong(version).putLong(random.nextLong()).put(value));
    Optional<String> etag = store.putIf(ObjectKeys.ROOT, current.etag, List.of(object));
    etag.ifPresent(stored -> remember(version, stored));
    return etag.isPresent();
  }

  private synchronized void remember(long version, String etag) {
    if (version >= seen.version) {
      seen = new Seen(version, etag);
      watermark.raiseRootVersion(version);
    }
  }
}
