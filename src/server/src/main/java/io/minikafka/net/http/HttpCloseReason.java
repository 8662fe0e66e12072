package io.minikafka.net.http;

/** Why the broker closes a connection of the HTTP port; the words metrics use. */
enum HttpCloseReason {
  /** All others were owed an answer. */
  CONNECTION_LIMIT("connection limit"),
  /** The next one was let in for it. */
  REPLACED("made room"),
  /** Its calls held the most when {@link CallMemory} was full. */
  MEMORY_LIMIT("memory limit"),
  REQUEST_TIMEOUT("request timeout"),
  IDLE("idle"),
  /** The other side does not take its answer. */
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
