package io.minikafka.cluster.log;

import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.codec.MalformedException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The root record as this broker last saw it. Reads and updates block and run one at a time; {@link
 * #current} is for any thread.
 */
public final class RootRecord {
  private static final int ATTEMPTS = 3;

  private final RootStore store;
  private final Lifecycle lifecycle;
  private volatile Root current = Root.empty(0);
  private long version = RootStore.ABSENT;

  public RootRecord(RootStore store, Lifecycle lifecycle) {
    this.store = store;
    this.lifecycle = lifecycle;
  }

  /** Empty until a record was read. */
  public Root current() {
    return current;
  }

  /** Reads the record again, and returns whether it exists. */
  public boolean refresh() throws IOException {
    Optional<RootStore.Versioned> stored = store.read();
    long found = stored.map(RootStore.Versioned::version).orElse(RootStore.ABSENT);
    if (found < version) {
      throw lifecycle.fail(
          "the cluster's root record went back from version %d to %d; ZooKeeper has lost data"
              .formatted(version, found));
    }
    if (stored.isPresent()) {
      try {
        current = Root.decode(stored.get().value());
      } catch (MalformedException e) {
        throw lifecycle.fail("cannot read the cluster's root record", e);
      }
      version = found;
    }
    return stored.isPresent();
  }

  /**
   * Replaces the record unless another broker has changed it since it was last seen.
   *
   * <p>Repeating a compare-and-set is safe, because at most one attempt can take effect. Once one
   * is refused none can, and the stored value shows who won: it names a ledger that only its writer
   * knows.
   *
   * @throws IOException if the outcome is still unknown
   */
  public boolean replace(Root next) throws IOException {
    @Nullable IOException failure = null;
    for (int attempt = 0; attempt < ATTEMPTS && !lifecycle.hasEnded(); attempt++) {
      try {
        if (store.compareAndSet(version, next.encode())) {
          current = next;
          version++;
          return true;
        }
        return refresh() && current.equals(next);
      } catch (IOException e) {
        failure = e;
      }
    }
    lifecycle.check();
    throw new IOException("cannot update the cluster's root record: " + failure, failure);
  }
}
