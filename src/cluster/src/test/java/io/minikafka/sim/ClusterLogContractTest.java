package io.minikafka.sim;

/** The log keeps the contract on a replicated disk. */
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
