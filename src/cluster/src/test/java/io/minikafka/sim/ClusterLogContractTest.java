package io.minikafka.sim;

import io.minikafka.suite.Extended;

/** The log keeps the contract on a replicated disk. */
@Extended
class ClusterLogContractTest extends PartitionStoreContract {
  private final ClusterStack stack = new ClusterStack();

  @Override
  Stack stack() {
    return stack;
  }

  @Override
  void failNextFsync() {
    stack.failing = "before append";
  }
}
