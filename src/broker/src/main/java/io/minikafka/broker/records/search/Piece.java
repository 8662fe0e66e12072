package io.minikafka.broker.records.search;

import io.minikafka.codec.Bytes;

/**
 * A part of one field of a record.
 *
 * @param size of the whole field; -1 for null
 * @param utf8 whether the whole field is text; known only at position 0
 */
public record Piece(Part part, int size, boolean utf8, int position, Bytes data) {
  public enum Part {
    KEY,
    VALUE,
    HEADER_KEY,
    HEADER_VALUE,
    DECODED_KEY,
    DECODED_VALUE
  }
}
