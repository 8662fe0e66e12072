package io.minikafka.frontend.kafka;

import org.apache.kafka.common.protocol.ApiMessage;

/** Serves one Kafka API. */
public interface KafkaHandler<Q extends ApiMessage> {
  /**
   * Starts a request on the connection's event loop. It must not block, and must complete the call
   * even if the client disconnects. An exception fails the call with UNKNOWN_SERVER_ERROR.
   */
  void handle(Q request, KafkaCall call);
}
