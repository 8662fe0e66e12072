package io.minikafka.bucket;

import io.minikafka.bucket.BucketException.Kind;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the form of the ETag in If-Match. HTTP requires its quotes, but Ceph's gateway matches it
 * only without them. The quotes are dropped, for the life of this client, after these steps:
 *
 * <ol>
 *   <li>A write is rejected although its object still has the ETag. Until then nothing is probed,
 *       so opening a bucket needs neither conditional writes nor a response.
 *   <li>A new scratch object, which nobody else writes, rejects its own quoted ETag too.
 *   <li>The whole {@link ConditionalWriteProbe} passes without quotes. A server might otherwise
 *       ignore a header that it cannot parse.
 * </ol>
 *
 * <p>The rejected write has had no effect, so it is then sent again with the same condition.
 */
public final class IfMatchBucket extends ForwardingBucket<BucketClient> implements BucketClient {
  private static final System.Logger LOG = System.getLogger(IfMatchBucket.class.getName());

  private final AtomicBoolean warned = new AtomicBoolean();
  private final ReentrantLock probing = new ReentrantLock();
  private volatile boolean dropsQuotes;

  public IfMatchBucket(BucketClient bucket) {
    this(bucket, false);
  }

  private IfMatchBucket(BucketClient bucket, boolean dropsQuotes) {
    super(bucket);
    this.dropsQuotes = dropsQuotes;
  }

  @Override
  public Optional<String> putIf(String key, @Nullable String etag, Source source, int length)
      throws IOException {
    if (etag == null || !etag.matches("\"[^\"]+\"")) {
      return bucket.putIf(key, etag, source, length);
    }
    if (!dropsQuotes) {
      Optional<String> stored = bucket.putIf(key, etag, source, length);
      if (stored.isPresent() || !quotesCausedRejection(key, etag)) {
        return stored;
      }
    }
    return bucket.putIf(key, etag.substring(1, etag.length() - 1), source, length);
  }

  private boolean quotesCausedRejection(String key, String etag) throws IOException {
    try {
      return bucket.read(key, 1).map(Tagged::etag).equals(Optional.of(etag)) && chooseForm();
    } catch (BucketException e) {
      if (e.kind() == Kind.UNAVAILABLE) {
        throw e;
      }
      // The server has failed or refused the probe, so its rejection of the write stands.
      if (!warned.getAndSet(true)) {
        LOG.log(
            Level.WARNING,
            "Cannot check the conditional writes of {0}: {1}",
            bucket,
            e.getMessage());
      }
      return false;
    }
  }

  /** Returns whether to drop the quotes. */
  private boolean chooseForm() throws IOException {
    try {
      probing.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BucketException(Kind.UNAVAILABLE, "interrupted while probing " + bucket);
    }
    try {
      if (!dropsQuotes && ConditionalWriteProbe.rejectsOwnEtag(bucket)) {
        ConditionalWriteProbe.check(new IfMatchBucket(bucket, true));
        dropsQuotes = true;
      }
      return dropsQuotes;
    } finally {
      probing.unlock();
    }
  }

  @Override
  public void put(String key, Source source, long position, int length) throws IOException {
    bucket.put(key, source, position, length);
  }

  @Override
  public Optional<Tagged> read(String key, int maxBytes) throws IOException {
    return bucket.read(key, maxBytes);
  }

  @Override
  public long serverTimeMs() {
    return bucket.serverTimeMs();
  }
}
