package io.minikafka.frontend.kafka.data;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.frontend.kafka.transaction.TransactionCalls;
import io.minikafka.result.Result;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** InitProducerId. As in Kafka, a producer without a transactional id always gets a new id. */
record InitProducerIdHandler(KafkaBroker broker)
    implements KafkaHandler<InitProducerIdRequestData> {
  private static final int FENCED_SINCE = 4;

  @Override
  public void handle(InitProducerIdRequestData request, KafkaCall call) {
    if ("".equals(request.transactionalId())
        || (request.producerId() == -1) != (request.producerEpoch() == -1)) {
      call.respond(failure(Errors.INVALID_REQUEST));
    } else if (request.transactionalId() != null) {
      var current = new ProducerEpoch(request.producerId(), request.producerEpoch());
      var registered =
          TransactionCalls.sendWithSpareId(
              broker,
              call,
              request.transactionalId(),
              spare -> new TransactionRequest.Init(current, request.transactionTimeoutMs(), spare));
      call.respond(
          registered.thenApply(outcome ->
              new InitProducerIdResponseData()
                  .setErrorCode(outcome.error(call.version() >= FENCED_SINCE).code())
                  .setProducerId(outcome.producer().id())
                  .setProducerEpoch(outcome.producer().epoch())));
    } else {
      call.respond(
          broker.data().producerIds().allocate().thenApply(InitProducerIdHandler::response));
    }
  }

  private static InitProducerIdResponseData response(Result<Long> allocated) {
    return allocated instanceof Result.Done<Long>(Long id)
        ? new InitProducerIdResponseData().setProducerId(id)
        : failure(Errors.COORDINATOR_LOAD_IN_PROGRESS); // Every client retries this one.
  }

  private static InitProducerIdResponseData failure(Errors error) {
    return new InitProducerIdResponseData().setErrorCode(error.code()).setProducerEpoch((short) -1);
  }
}
