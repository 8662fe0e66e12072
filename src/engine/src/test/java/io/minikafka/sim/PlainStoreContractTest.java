package io.minikafka.sim;

import io.minikafka.suite.Extended;

/** The yardstick keeps the contract it measures. */
@Extended
class PlainStoreContractTest extends PartitionStoreContract {
  @Override
  Stack stack() {
    return Stack.plain();
  }
}
