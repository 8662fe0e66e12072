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

  /**
   * Like {@link #write}, but keeps what the JSON leaves unchanged of an original payload.
   *
   * @return false if something that the original's JSON does not show may be lost
   */
  default boolean edit(byte[] original, String text, JsonNode json, JsonOutput out)
      throws IOException {
    write(text, json, out);
    return true;
  }

  /** Whether the JSON of a payload shows all that it holds. */
  default boolean showsAll(byte[] payload, int maxBytes) throws IOException {
    return true;
  }
}
