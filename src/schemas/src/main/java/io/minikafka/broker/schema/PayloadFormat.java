package io.minikafka.broker.schema;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Converts the payloads of one schema to JSON. Immutable. */
interface PayloadFormat {
  /** What the JSON has in place of bytes that are not UTF-8. */
  String REPLACEMENT = "\uFFFD";

  /**
   * @param id positioned after the schema id; the same buffer as {@code payload} unless the id came
   *     in a header
   * @return the format and the name of the type
   * @throws IOException or any unchecked exception if the payload does not fit the schema
   */
  String decode(ByteBuffer id, ByteBuffer payload, JsonOutput out) throws IOException;

  static byte[] remainingBytes(ByteBuffer payload) {
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    return bytes;
  }
}
