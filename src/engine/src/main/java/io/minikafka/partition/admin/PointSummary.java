package io.minikafka.partition.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A recovery point, for an operator who chooses one.
 *
 * @param events what happened between this point and the next
 * @param offsets those of one topic that a restore returns; 0 unless a topic was asked for
 * @param expiredOffsets those of that topic that have passed their retention since
 * @param deleted whether that topic has been deleted since; empty if unknown
 */
public record PointSummary(
    Instant time,
    int problems,
    boolean lacksObjects,
    List<Event> events,
    long offsets,
    long expiredOffsets,
    Optional<Boolean> deleted) {
  /**
   * @param topic empty if the event concerns all topics, or too many to list
   */
  public record Event(String kind, String topic) {}
}
