package io.minikafka.frontend.grpc;

import io.minikafka.monitoring.NodeState;
import io.minikafka.monitoring.NodeStatus;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;

@QuarkusTest
class GroupOfClientsTest extends GroupOfClientsContract {
  @Inject NodeStatus node;

  @Override
  int port() {
    return switch (node.nodeState()) {
      case NodeState.Serving(int port) -> port;
      case NodeState other -> throw new AssertionError(other);
    };
  }
}
