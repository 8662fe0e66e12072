package io.minikafka.log.state;

import io.minikafka.log.remote.RemoteStore;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The bucket, as the logs of a data directory share it. Any thread. */
public final class BucketAccess {
  private final RemoteStore store;
  private final Executor uploads;
  private final int maxSegments;
  private volatile BooleanSupplier owned = () -> false;

  public BucketAccess(RemoteStore store, Executor uploads, int maxSegments) {
    this.store = store;
    this.uploads = uploads;
    this.maxSegments = maxSegments;
  }

  public RemoteStore store() {
    return store;
  }

  /** For background work that waits for the bucket, which must stay off the worker. */
  public Executor uploads() {
    return uploads;
  }

  /** How many remote segments all logs together may have. */
  public int maxSegments() {
    return maxSegments;
  }

  /** Only the bucket's owner may upload. */
  public boolean isOwned() {
    return owned.getAsBoolean();
  }

  public void ownWhile(BooleanSupplier condition) {
    owned = condition;
  }
}
