package io.minikafka.bench.load;

import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Work;
import java.io.IOException;

/**
 * The work of one connection in a point. A load connects in its constructor, and can then run the
 * warm-up and any number of repetitions, on one thread at a time.
 *
 * <p>Another thread may call {@link #close} while {@link #run} waits for a response that never
 * arrives. {@code run} then fails.
 */
public interface Load extends AutoCloseable {
  /** Does the unmeasured setup before a repetition. All loads of a point run it concurrently. */
  default void prepare() throws IOException, InterruptedException {}

  /** Produces or consumes until the limit is reached, and returns after the last response. */
  Work run(Limit limit) throws IOException, InterruptedException;

  /**
   * The durability that the acknowledgements reported: {@code written} or {@code flushed}, or empty
   * if they reported none.
   */
  default String durability() {
    return "";
  }

  @Override
  void close() throws IOException;
}
