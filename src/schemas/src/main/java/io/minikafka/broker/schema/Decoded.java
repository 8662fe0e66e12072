package io.minikafka.broker.schema;

import io.minikafka.codec.Bytes;

/** The result of decoding a key or value that seems to name a schema. */
public sealed interface Decoded {
  /**
   * @param schema for people, such as "Avro shop.Order, id 7"
   * @param json compact, in UTF-8
   */
  record Json(String schema, Bytes json) implements Decoded {}

  record Failed(String reason) implements Decoded {}
}
