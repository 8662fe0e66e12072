package io.minikafka.broker.fetch;

import io.minikafka.bucket.ParallelRequests;
import io.minikafka.topic.Topics;
import java.io.IOException;

/**
 * Looks up offsets by timestamp in many partitions in parallel, because each lookup may need two
 * requests to the bucket.
 */
public final class ColdLookups {
  /**
   * The most lookups that one request runs at once. It is less than the number of threads that read
   * the bucket, so that one request cannot occupy them all.
   */
  private static final int PARALLELISM = 8;

  private ColdLookups() {}

  /**
   * Blocks until all lookups finish or one fails. An outage thus costs one timeout, not one per
   * lookup.
   */
  public static void run(Topics topics, int count, ParallelRequests.Task lookup)
      throws IOException {
    ParallelRequests.run(topics.coldReader().orElse(Runnable::run), PARALLELISM, count, lookup);
  }
}
