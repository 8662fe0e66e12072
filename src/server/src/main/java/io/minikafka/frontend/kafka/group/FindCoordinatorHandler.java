package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.result.Echo;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.transaction.TransactionTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/** FindCoordinator: this broker coordinates every group and transaction. */
record FindCoordinatorHandler(KafkaBroker broker) {
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final int FIRST_BATCHED_VERSION = 4;

  void handle(FindCoordinatorRequestData request, KafkaCall call) {
    call.session().countDiscoveryRequest();
    boolean batched = call.version() >= FIRST_BATCHED_VERSION;
    List<String> keys = batched ? request.coordinatorKeys() : List.of(request.key());
    List<Coordinator> found =
        keys.stream().map(key -> find(request.keyType(), key, call).setKey(key)).toList();
    var checked =
        request.keyType() == TRANSACTION
            ? broker
                .data()
                .coordinator()
                .query(groups ->
                    found.stream()
                        .map(one -> checkLimit(one, groups.transactions(), call))
                        .toList())
                .exceptionally(_ -> found)
            : CompletableFuture.completedFuture(found);
    call.respond(
        checked.thenApply(all ->
            batched
                ? new FindCoordinatorResponseData().setCoordinators(all)
                : unbatched(all.getFirst())));
  }

  /** InitProducerId enforces the limit, but only this response has a message to name it. */
  private static Coordinator checkLimit(Coordinator found, TransactionTable table, KafkaCall call) {
    Optional<String> limit = table.checkNewId(found.key());
    if (limit.isEmpty() || found.errorCode() != Errors.NONE.code()) {
      return found;
    }
    call.warn("Rejected transactional id '%s': %s".formatted(Echo.of(found.key()), limit.get()));
    return failed(Errors.POLICY_VIOLATION, call).setKey(found.key()).setErrorMessage(limit.get());
  }

  private static FindCoordinatorResponseData unbatched(Coordinator found) {
    return new FindCoordinatorResponseData()
        .setErrorCode(found.errorCode())
        .setErrorMessage(found.errorMessage())
        .setNodeId(found.nodeId())
        .setHost(found.host())
        .setPort(found.port());
  }

  private static Coordinator find(byte keyType, String key, KafkaCall call) {
    if (keyType == GROUP && call.access().denies(DESCRIBE, ResourceType.GROUP, key)) {
      return failed(Errors.GROUP_AUTHORIZATION_FAILED, call);
    }
    if (keyType == TRANSACTION && call.access().denies(DESCRIBE, TRANSACTIONAL_ID, key)) {
      return failed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, call);
    }
    if (keyType != GROUP && keyType != TRANSACTION) {
      // Only Kafka's brokers look for the share coordinator; share consumers use the group key
      // type.
      return failed(Errors.INVALID_REQUEST, call).setErrorMessage("Unsupported key type");
    }
    var node = call.node();
    return new Coordinator().setNodeId(node.id()).setHost(node.host()).setPort(node.port());
  }

  private static Coordinator failed(Errors error, KafkaCall call) {
    return new Coordinator()
        .setNodeId(-1)
        .setPort(-1)
        .setErrorCode(call.noteError(error))
        .setErrorMessage(error.message());
  }
}
