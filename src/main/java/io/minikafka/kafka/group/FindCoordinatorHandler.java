package io.minikafka.kafka.group;

import io.minikafka.kafka.KafkaCall;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/** FindCoordinator: this broker coordinates every group. */
final class FindCoordinatorHandler {
  private static final byte GROUP = 0;
  private static final int FIRST_BATCHED_VERSION = 4;

  private FindCoordinatorHandler() {}

  static void handle(FindCoordinatorRequestData request, KafkaCall call) {
    Coordinator found = find(request.keyType(), call);
    var response = new FindCoordinatorResponseData();
    if (call.version() >= FIRST_BATCHED_VERSION) {
      request
          .coordinatorKeys()
          .forEach(key -> response.coordinators().add(found.duplicate().setKey(key)));
    } else {
      response
          .setErrorCode(found.errorCode())
          .setErrorMessage(found.errorMessage())
          .setNodeId(found.nodeId())
          .setHost(found.host())
          .setPort(found.port());
    }
    call.respond(response);
  }

  private static Coordinator find(byte keyType, KafkaCall call) {
    if (keyType != GROUP) {
      // Not a retriable error, so that the application fails at once with this message.
      return new Coordinator()
          .setNodeId(-1)
          .setPort(-1)
          .setErrorCode(call.noteError(Errors.INVALID_REQUEST))
          .setErrorMessage("Transactions and share groups are not supported");
    }
    var node = call.node();
    return new Coordinator().setNodeId(node.node()).setHost(node.host()).setPort(node.port());
  }
}
