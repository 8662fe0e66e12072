package io.minikafka.kafka.group;

import static io.minikafka.security.Operation.DESCRIBE;
import static io.minikafka.security.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.kafka.KafkaCall;
import io.minikafka.security.ResourceType;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/** FindCoordinator: this broker coordinates every group. */
final class FindCoordinatorHandler {
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final int FIRST_BATCHED_VERSION = 4;

  private FindCoordinatorHandler() {}

  static void handle(FindCoordinatorRequestData request, KafkaCall call) {

    var response = new FindCoordinatorResponseData();
    if (call.version() >= FIRST_BATCHED_VERSION) {
      request
          .coordinatorKeys()
          .forEach(
              key -> response.coordinators().add(find(request.keyType(), key, call).setKey(key)));
    } else {
      Coordinator found = find(request.keyType(), request.key(), call);
      response
          .setErrorCode(found.errorCode())
          .setErrorMessage(found.errorMessage())
          .setNodeId(found.nodeId())
          .setHost(found.host())
          .setPort(found.port());
    }
    call.respond(response);
  }

  private static Coordinator find(byte keyType, String key, KafkaCall call) {
    if (keyType == GROUP && call.access().denies(DESCRIBE, ResourceType.GROUP, key)) {
      return failed(Errors.GROUP_AUTHORIZATION_FAILED, call);
    }
    if (keyType == TRANSACTION && call.access().denies(DESCRIBE, TRANSACTIONAL_ID, key)) {
      return failed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, call);
    }
    if (keyType != GROUP) {
      // Not a retriable error, so that the application fails at once with this message.
      return failed(Errors.INVALID_REQUEST, call)
          .setErrorMessage("Transactions and share groups are not supported");
    }
    var node = call.node();
    return new Coordinator().setNodeId(node.node()).setHost(node.host()).setPort(node.port());
  }

  private static Coordinator failed(Errors error, KafkaCall call) {
    return new Coordinator()
        .setNodeId(-1)
        .setPort(-1)
        .setErrorCode(call.noteError(error))
        .setErrorMessage(error.message());
  }
}
