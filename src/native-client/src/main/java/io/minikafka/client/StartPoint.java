package io.minikafka.client;

/** Where a consumer starts reading a partition: an offset, or a way to look one up. */
sealed interface StartPoint {
  record At(long offset) implements StartPoint {}

  /**
   * The offset that a ListOffsets query returns. If a timestamp query finds no record, reading
   * starts at the partition's end.
   */
  record Lookup(long query) implements StartPoint {}

  /** The group's committed offset. Without one, the reset policy decides. */
  record Committed(CommittedSource source) implements StartPoint {}

  /** No start was specified, so the reset policy decides. */
  record Unspecified() implements StartPoint {}
}
