package io.minikafka.net.http;

/**
 * Why the broker closes a connection of the HTTP port. The text is a label value in the metrics.
 */
enum HttpCloseReason {
  /** The port was at its connection limit, and all other connections were busy. */
  CONNECTION_LIMIT("connection limit"),
  /** The port was at its connection limit, and a new connection replaced this one. */
  REPLACED("made room"),
  /** The connection's calls held the most memory when {@link CallMemory} was full. */
  MEMORY_LIMIT("memory limit"),
  REQUEST_TIMEOUT("request timeout"),
  IDLE("idle"),
  /** The client has stopped reading its response. */
  SEND_TIMEOUT("send timeout");

  private final String text;

  HttpCloseReason(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }

  boolean isCausedByConnectionLimit() {
    return this == CONNECTION_LIMIT || this == REPLACED;
  }
}
