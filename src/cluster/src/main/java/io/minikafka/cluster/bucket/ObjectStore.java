package io.minikafka.cluster.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.ledger.CorruptEntryException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the bucket, and retries each write until its outcome is known. A failed write would end
 * this broker's leadership, although no other broker could do better during an outage. Reads fail
 * as they do in the bucket itself. Thread-safe.
 */
final class ObjectStore {
  private static final System.Logger LOG = System.getLogger(ObjectStore.class.getName());

  /** Enough for an index of over a million objects. A ledger has a few thousand. */
  private static final int MAX_METADATA_BYTES = 16 << 20;

  /**
   * How many failures of a write pass without a warning. S3 fails a few requests in normal
   * operation.
   */
  private static final int QUIET_ATTEMPTS = 3;

  private static final int MAX_DOUBLINGS = 5;

  private final ConditionalBucket bucket;
  private final Executor executor;
  private final Hedging hedging;
  private final long retryMs;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicBoolean failing = new AtomicBoolean();

  /**
   * @param retryMs the first pause between attempts
   */
  ObjectStore(ConditionalBucket bucket, Executor executor, Hedging hedging, long retryMs) {
    this.bucket = bucket;
    this.executor = executor;
    this.hedging = hedging;
    this.retryMs = retryMs;
  }

  ConditionalBucket bucket() {
    return bucket;
  }

  Executor executor() {
    return executor;
  }

  Optional<PutTimes> putTimes() {
    return hedging.times();
  }

  String name(String key) {
    return bucket + "/" + key;
  }

  CorruptEntryException corrupt(String key) {
    return new CorruptEntryException(name(key) + " is corrupt");
  }

  CorruptEntryException missing(String key) {
    return new CorruptEntryException(name(key) + " is missing");
  }

  Optional<Tagged> read(String key) throws IOException {
    return bucket.read(key, MAX_METADATA_BYTES);
  }

  /**
   * Reads a range of an object. Returns fewer bytes if the object ends earlier, and empty if it is
   * missing.
   */
  Optional<byte[]> read(String key, int position, int length) throws IOException {
    ByteBuffer range = ByteBuffer.allocate(length);
    try {
      int count = bucket.get(key, position, length, (bytes, _) -> range.put(bytes));
      return Optional.of(count == length ? range.array() : Arrays.copyOf(range.array(), count));
    } catch (BucketException e) {
      if (e.isMissing()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Lists the objects whose keys consist of the prefix and a number. Returns their sizes by that
   * number.
   */
  NavigableMap<Long, Integer> list(String prefix) throws IOException {
    NavigableMap<Long, Integer> sizes = new TreeMap<>();
    String token = null;
    do {
      Bucket.Page page = bucket.list(prefix, false, token);
      for (Bucket.Item item : page.objects()) {
        int size = Math.clamp(item.size(), 1, EntryObject.MAX_BYTES);
        ObjectKeys.numberAfter(prefix, item.key()).ifPresent(number -> sizes.put(number, size));
      }
      token = page.next();
    } while (token != null);
    return sizes;
  }

  void put(String key, byte[] content) throws IOException {
    retry(
        key,
        content.length,
        onProgress -> {
          bucket.put(key, source(List.of(content), onProgress), 0, content.length);
          return true;
        });
  }

  /**
   * Writes an object on condition that it has {@code etag} or, if that is null, that it does not
   * exist. After a rejection or a failure, this reads the object back to learn whether one of its
   * own attempts succeeded.
   *
   * <p>A hedged attempt does not wait in {@link ConditionalBucket#awaitTurn}, because all clients
   * would wait with it.
   *
   * @param parts the content. Only the first part is read back, so it must identify the content.
   * @return the new ETag, or empty if the key holds something else, so that no attempt can succeed
   */
  Optional<String> putIf(String key, @Nullable String etag, List<byte[]> parts) throws IOException {
    int length = parts.stream().mapToInt(part -> part.length).sum();
    return retry(key, length, onProgress -> putAndReadBack(key, etag, parts, length, onProgress));
  }

  private Optional<String> putAndReadBack(
      String key, @Nullable String etag, List<byte[]> parts, int length, Runnable onProgress)
      throws IOException {
    BucketException failure;
    try {
      Optional<String> stored = bucket.putIfAtOnce(key, etag, source(parts, onProgress), length);
      if (stored.isPresent()) {
        return stored;
      }
      failure =
          new BucketException(
              BucketException.Kind.UNAVAILABLE,
              "PUT %s: rejected although its condition holds".formatted(name(key)));
    } catch (BucketException e) {
      // A server may reject a large PUT by closing the connection, so read back after a failure
      // too.
      failure = e;
    }
    Optional<Tagged> found = bucket.read(key, parts.getFirst().length);
    if (found.map(Tagged::etag).equals(Optional.ofNullable(etag))) {
      throw failure;
    }
    return found.filter(one -> Arrays.equals(one.content(), parts.getFirst())).map(Tagged::etag);
  }

  private static Bucket.Source source(List<byte[]> parts, Runnable onProgress) {
    return (target, position) -> {
      onProgress.run();
      return copy(parts, position, target);
    };
  }

  private static int copy(List<byte[]> parts, long position, ByteBuffer target) {
    int start = target.position();
    long skip = position;
    for (byte[] part : parts) {
      int from = (int) Math.min(skip, part.length);
      target.put(part, from, Math.min(part.length - from, target.remaining()));
      skip -= from;
    }
    return target.position() - start;
  }

  /**
   * Retries the write until the bucket completes it or this store is closed. It retries even if
   * access is denied, because credentials can be renewed and a policy can be corrected.
   */
  private <T> T retry(String key, int bytes, Hedging.Attempt<T> attempt) throws IOException {
    for (int failures = 0; ; failures++) {
      // Wait outside the hedging, which would mistake this wait for a slow request.
      var _ = bucket.awaitTurn(key);
      try {
        T result = hedging.run(bytes, attempt);
        if (failures >= QUIET_ATTEMPTS && failing.getAndSet(false)) {
          LOG.log(Level.INFO, "The bucket accepts the cluster's writes again");
        }
        return result;
      } catch (BucketException e) {
        if (failures == QUIET_ATTEMPTS && !failing.getAndSet(true)) {
          LOG.log(Level.WARNING, "Writes are waiting for the bucket: " + e.getMessage());
        }
        if (awaitClose(retryMs << Math.min(failures, MAX_DOUBLINGS))) {
          throw e;
        }
      }
    }
  }

  private boolean awaitClose(long ms) throws InterruptedIOException {
    try {
      return closed.await(ms, MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the bucket");
    }
  }

  /** From now on, a write that fails is not retried. */
  void close() {
    closed.countDown();
  }
}
