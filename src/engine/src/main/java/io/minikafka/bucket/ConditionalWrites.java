package io.minikafka.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Retries of conditional writes, for callers that one failed request would abort. Blocks. */
public final class ConditionalWrites {
  private static final int MAX_ATTEMPTS = 4;
  private static final long FIRST_PAUSE_MS = 100;

  /** Requests that find out by themselves whether an earlier attempt has taken effect. */
  public interface Step<T> {
    T run() throws IOException;
  }

  private ConditionalWrites() {}

  /** Runs the step a few times while the bucket is unavailable. */
  public static <T> T retry(Step<T> step) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return step.run();
      } catch (BucketException e) {
        if (e.kind() != BucketException.Kind.UNAVAILABLE || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(MILLISECONDS.toNanos(FIRST_PAUSE_MS << (attempt - 1)));
      }
    }
  }

  /**
   * {@link ConditionalBucket#putIf} with retries.
   *
   * @param content bytes that no other writer stores, by which an earlier attempt is recognized
   */
  public static Optional<String> put(
      ConditionalBucket bucket, String key, @Nullable String etag, byte[] content)
      throws IOException {
    Optional<String> stored =
        retry(() -> bucket.putIf(key, etag, Bucket.Source.of(content), content.length));
    return stored.isPresent()
        ? stored
        : bucket
            .read(key, content.length + 1)
            .filter(found -> Arrays.equals(found.content(), content))
            .map(ConditionalBucket.Tagged::etag);
  }
}
