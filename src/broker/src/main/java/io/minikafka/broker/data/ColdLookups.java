package io.minikafka.broker.data;

import io.minikafka.bucket.ParallelRequests;
import io.minikafka.topic.Topics;
import java.io.IOException;

/** Runs lookups by time in many partitions, each of which may need two requests to the bucket. */
public final class ColdLookups {
  /** Fewer than there are cold readers, so that one request cannot take them all. */
  private static final int PARALLELISM = 8;

  private ColdLookups() {}

  /** Blocks. The first failure ends it, so an outage costs one deadline instead of one for each. */
  public static void run(Topics topics, int count, ParallelRequests.Task lookup)
      throws IOException {
    ParallelRequests.run(topics.coldReader().orElse(Runnable::run), PARALLELISM, count, lookup);
  }
}
