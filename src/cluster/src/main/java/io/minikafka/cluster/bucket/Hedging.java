package io.minikafka.cluster.bucket;

import java.io.IOException;

/** Runs an idempotent write, and may run it again while it is still in flight. Any thread. */
interface Hedging {
  /** Runs each write once, on the caller's thread. */
  Hedging NONE =
      new Hedging() {
        @Override
        public <T> T run(int bytes, Attempt<T> attempt) throws IOException {
          return attempt.run();
        }
      };

  interface Attempt<T> {
    T run() throws IOException;
  }

  /** Returns the result of any one attempt. The others may take effect at any later time. */
  <T> T run(int bytes, Attempt<T> attempt) throws IOException;
}
