package io.minikafka.kafka.data;

import io.minikafka.broker.data.ProducerIds;
import io.minikafka.kafka.KafkaCall;
import io.minikafka.kafka.KafkaHandler;
import io.minikafka.topic.Result;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** InitProducerId. As in Kafka, a producer without a transactional id always gets a new id. */
record InitProducerIdHandler(ProducerIds ids) implements KafkaHandler<InitProducerIdRequestData> {
  @Override
  public void handle(InitProducerIdRequestData request, KafkaCall call) {
    if ("".equals(request.transactionalId())
        || (request.producerId() == -1) != (request.producerEpoch() == -1)) {
      call.respond(failure(Errors.INVALID_REQUEST));
    } else if (request.transactionalId() != null) {
      call.respond(failure(Errors.UNSUPPORTED_VERSION));
    } else {
      call.respond(ids.allocate().thenApply(InitProducerIdHandler::response));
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
