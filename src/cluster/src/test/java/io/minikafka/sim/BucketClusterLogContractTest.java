package io.minikafka.sim;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.suite.Extended;
import java.io.IOException;

/** The log keeps the contract on a disk that is replicated to a bucket. */
@Extended
class BucketClusterLogContractTest extends PartitionStoreContract {
  private final MemoryBucket bucket = new MemoryBucket();

  @Override
  Stack stack() {
    return ClusterStack.on(bucket);
  }

  /** A failure of the bucket itself would be retried. */
  @Override
  void failNextFsync() {
    bucket.hook((_, _) -> {
      throw new IOException("fenced");
    });
  }
}
