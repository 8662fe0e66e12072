package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;

/** API 12. Allocates an id for an idempotent producer, which starts at epoch 0 and sequence 0. */
public final class InitProducer {
  /**
   * The most batches that an idempotent producer may have in flight per partition. The broker
   * remembers only this many recent batches to recognize retries.
   */
  public static final int MAX_IN_FLIGHT = 5;

  public record Request() {}

  public record Response(long producerId) {}

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.INIT_PRODUCER,
          1,
          Codecs.empty(new Request()),
          Messages.of(Response::new, field("producerId", Codecs.I64, Response::producerId)));

  private InitProducer() {}
}
