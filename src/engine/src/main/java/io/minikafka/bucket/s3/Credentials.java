package io.minikafka.bucket.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The current keys. A request starts their refresh, but waits only if it has no usable keys. If a
 * refresh fails, the old keys stay in use until the server refuses them, so a half-written file or
 * a short STS outage does no harm.
 */
final class Credentials {
  private static final Duration RETRY_REFRESH = Duration.ofSeconds(10);

  private interface Source {
    Keys load() throws RequestFailure;
  }

  private final Source source;
  private final InstantSource clock;
  private final ReentrantLock loading = new ReentrantLock();
  private volatile @Nullable Keys current;
  private volatile Instant refreshAt = Instant.MIN;

  /**
   * Takes the first source that is configured, in the order of AWS's SDK for Java. Checks it
   * without a request.
   */
  Credentials(AwsSettings settings, String region, HttpTransport http, InstantSource clock) {
    this.clock = clock;
    if (Keys.inEnvironment(settings)) {
      current = Keys.fromEnvironment(settings);
      source = () -> Keys.fromEnvironment(settings);
    } else if (WebIdentity.isConfigured(settings)) {
      source = new WebIdentity(settings, region, http, clock)::assumeRole;
    } else if (Keys.inProfile(settings)) {
      current = Keys.fromProfile(settings);
      source = () -> Keys.fromProfile(settings.reread());
    } else if (ContainerRole.isConfigured(settings)) {
      source = new ContainerRole(settings, http, clock)::load;
    } else if (!settings.isTrue("AWS_EC2_METADATA_DISABLED")) {
      source = new InstanceRole(settings, http, clock)::load;
    } else {
      throw new IllegalArgumentException(
          "no keys for the bucket: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the"
              + " broker a role; AWS_EC2_METADATA_DISABLED turns instance roles off");
    }
  }

  Keys get(Limits limits) throws RequestFailure {
    Keys keys = current;
    if (keys == null) {
      return replace(null, limits);
    }
    if (!clock.instant().isBefore(refreshAt) && claimRefresh()) {
      Thread.ofPlatform().daemon().name("bucket-credentials").start(this::refresh);
    }
    return keys;
  }

  private synchronized boolean claimRefresh() {
    Instant now = clock.instant();
    if (now.isBefore(refreshAt) || loading.isLocked()) {
      return false;
    }
    refreshAt = now.plus(RETRY_REFRESH);
    return true;
  }

  private void refresh() {
    loading.lock();
    try {
      load();
    } catch (RequestFailure _) {
      // It is reported when the server refuses the old keys.
    } finally {
      loading.unlock();
    }
  }

  /** Loads the keys again, unless another thread has already replaced the refused ones. */
  Keys replace(@Nullable Keys refused, Limits limits) throws RequestFailure {
    try {
      if (!loading.tryLock(limits.remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw RequestFailure.unavailable("timed out waiting for new keys");
      }
    } catch (InterruptedException e) {
      throw RequestFailure.interrupted();
    }
    try {
      Keys keys = current;
      return keys == null || keys.equals(refused) ? load() : keys;
    } finally {
      loading.unlock();
    }
  }

  private Keys load() throws RequestFailure {
    try {
      Keys keys = source.load();
      current = keys;
      refreshAt = clock.instant().plus(keys.refreshAfter());
      return keys;
    } catch (IllegalArgumentException e) {
      throw RequestFailure.refused(String.valueOf(e.getMessage()));
    }
  }
}
