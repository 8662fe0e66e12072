package io.minikafka.sim;

import io.minikafka.suite.Extended;

/** The local log keeps the contract. */
@Extended
class LocalLogContractTest extends PartitionStoreContract {
  @Override
  Stack stack() {
    return Stack.local();
  }
}
