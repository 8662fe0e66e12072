package io.minikafka.sim;

import io.minikafka.suite.Extended;

/** The log keeps the contract while its sealed segments move to a bucket. */
@Extended
class BucketLogContractTest extends PartitionStoreContract {
  private final BucketStack stack = new BucketStack(1);

  @Override
  Stack stack() {
    return stack;
  }

  /** Past the offloader's next check. */
  @Override
  long settleMs() {
    return 1_200;
  }
}
