package io.minikafka.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a server enforces conditional writes, by racing them on a temporary object. It takes
 * six round trips, and the second between two writes of a key. Any number of brokers may probe at
 * once.
 *
 * <p>Only simultaneous writes show that a check is atomic. A server may throttle the losers, which
 * shows nothing, so one more write then has to be rejected.
 */
public final class ConditionalWriteProbe {
  /** An interrupted probe may leave a small object under this prefix. */
  public static final String PREFIX = "probe/";

  /** Follows the name of a server. */
  public static final String MATCHES_MISSING_OBJECT =
      "accepts If-Match for an object that does not exist. Releases of MinIO that do so also ignore conditions while too many drives are offline, which can lose records; see docs/operate/bucket-cluster.md";

  private static final System.Logger LOG = System.getLogger(ConditionalWriteProbe.class.getName());
  private static final int WRITERS = 4;

  private final ConditionalBucket bucket;
  private final String key;

  private ConditionalWriteProbe(ConditionalBucket bucket, String key) {
    this.bucket = bucket;
    this.key = key;
  }

  /**
   * Returns only if the server was seen to enforce both conditions.
   *
   * @throws BucketException {@code REFUSED}, with the reason, if the server broke a condition or
   *     refused a request; {@code UNAVAILABLE} if the probe has to be repeated
   */
  public static void check(ConditionalBucket bucket) throws IOException {
    check(bucket, Runnable::run);
  }

  /**
   * @param cleanup deletes the object after a success, which waits for the key's turn
   */
  public static void check(ConditionalBucket bucket, Executor cleanup) throws IOException {
    var probe = new ConditionalWriteProbe(bucket, PREFIX + UUID.randomUUID());
    try {
      probe.warnOfMatchWithoutObject(probe.race(probe.race(null)));
    } catch (IOException | RuntimeException e) {
      probe.delete();
      throw e;
    }
    cleanup.execute(probe::delete);
  }

  /**
   * One race, which leaves its object. It fails as {@link #check} does.
   *
   * @param etag of the object; null if the key has none
   * @return the winner's ETag
   */
  public static String race(ConditionalBucket bucket, String key, @Nullable String etag)
      throws IOException {
    return new ConditionalWriteProbe(bucket, key).race(etag);
  }

  /** Whether a new object rejects a write with its own ETag. */
  static boolean rejectsOwnEtag(ConditionalBucket bucket) throws IOException {
    var probe = new ConditionalWriteProbe(bucket, PREFIX + UUID.randomUUID());
    try {
      Optional<String> etag = probe.write(null);
      return etag.isPresent() && probe.write(etag.get()).isEmpty();
    } finally {
      probe.delete();
    }
  }

  private void delete() {
    try {
      bucket.delete(key);
    } catch (IOException _) {
      // The object is harmless, and this failure must not replace the result.
    }
  }

  /** Fencing does not rely on this condition, so a cluster on such a server may still start. */
  private void warnOfMatchWithoutObject(String etag) throws IOException {
    String missing = key + "-missing";
    try {
      if (bucket.replace(missing, etag, new byte[1]).isPresent()) {
        LOG.log(Level.WARNING, "The server of %s %s".formatted(bucket, MATCHES_MISSING_OBJECT));
        bucket.delete(missing);
      }
    } catch (BucketException _) {
      // Servers reject this write with various errors.
    }
  }

  /** Returns the winner's ETag. */
  private String race(@Nullable String etag) throws IOException {
    String header = etag == null ? "If-None-Match" : "If-Match";
    var _ = bucket.awaitTurn(key);
    List<String> winners = new CopyOnWriteArrayList<>();
    List<BucketException> failures = new CopyOnWriteArrayList<>();
    ParallelRequests.run(
        task -> Thread.ofPlatform().daemon().name("bucket-probe").start(task),
        WRITERS,
        WRITERS,
        _ -> {
          try {
            write(etag).ifPresent(winners::add);
          } catch (BucketException e) {
            failures.add(e);
          }
        });
    if (winners.isEmpty()) {
      throw failures.isEmpty()
          ? refusal("it rejected every PUT with " + header + " although the condition held")
          : failures.getFirst();
    }
    if (winners.size() + failures.size() == WRITERS && winners.size() == 1) {
      // Conflicts, throttling and timeouts do not show that the server checks the condition.
      var _ = bucket.awaitTurn(key);
      write(etag).ifPresent(winners::add);
    }
    if (winners.size() > 1) {
      throw refusal(
          "it accepted %d PUTs with the same %s, of which only one may succeed"
              .formatted(winners.size(), header));
    }
    if (!bucket.read(key, 1).map(Tagged::etag).equals(Optional.of(winners.getFirst()))) {
      throw refusal("a GET did not return the object that a PUT with " + header + " had stored");
    }
    return winners.getFirst();
  }

  private Optional<String> write(@Nullable String etag) throws IOException {
    byte[] content = UUID.randomUUID().toString().getBytes(UTF_8);
    return bucket.putIfAtOnce(key, etag, Bucket.Source.of(content), content.length);
  }

  private BucketException refusal(String reason) {
    return new BucketException(
        Kind.REFUSED,
        "the server of %s does not enforce conditional writes, which a cluster needs: %s"
            .formatted(bucket, reason));
  }
}
