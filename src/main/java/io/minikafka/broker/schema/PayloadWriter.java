package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** Converts JSON to the payloads of one schema. It accepts what {@link PayloadFormat} prints. */
interface PayloadWriter {
  /** The format and the name of the type. */
  String name();

  /** Whether every payload is a string, so that its quotes may be left out. */
  default boolean isText() {
    return false;
  }

  /** What stands between the schema id and the payload. */
  default byte[] indexes() throws IOException {
    return new byte[0];
  }

  /**
   * @param json the same as {@code text}, parsed
   * @throws MismatchException if it does not fit the schema
   */
  void write(String text, JsonNode json, JsonOutput out) throws IOException;
}
