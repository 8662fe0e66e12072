package io.minikafka.cluster.bucket;

import java.io.IOException;
import java.util.Optional;

/**
 * Runs an idempotent write, and may <em>hedge</em> it: start another attempt while the first is
 * still in flight. Thread-safe.
 */
interface Hedging {
  /** Runs each write once, on the caller's thread. */
  Hedging NONE =
      new Hedging() {
        @Override
        public <T> T run(int bytes, Attempt<T> attempt) throws IOException {
          return attempt.run(() -> {});
        }
      };

  interface Attempt<T> {
    /** Calls {@code onProgress} for each block that it sends. */
    T run(Runnable onProgress) throws IOException;
  }

  /** Returns the result of any one attempt. The others may take effect at any later time. */
  <T> T run(int bytes, Attempt<T> attempt) throws IOException;

  /** The estimates from the writes so far, or empty if this implementation does not time them. */
  default Optional<PutTimes> times() {
    return Optional.empty();
  }
}
