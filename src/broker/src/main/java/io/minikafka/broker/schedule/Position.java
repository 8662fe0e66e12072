package io.minikafka.broker.schedule;

/** A place in the order of delivery: by due time, and then by offset in the schedule. */
public record Position(long dueMs, long offset) implements Comparable<Position> {
  /** Before every job. */
  public static final Position START = new Position(Long.MIN_VALUE, 0);

  /** After every job. */
  public static final Position END = endOf(Long.MAX_VALUE);

  /** After the jobs that are due at this time, and before all later ones. */
  static Position endOf(long timeMs) {
    return new Position(timeMs, Long.MAX_VALUE);
  }

  static Position min(Position one, Position other) {
    return one.isBefore(other) ? one : other;
  }

  /** Directly after the job at this position. */
  public Position next() {
    return new Position(dueMs, offset + 1);
  }

  public boolean isBefore(Position other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Position other) {
    return dueMs != other.dueMs
        ? Long.compare(dueMs, other.dueMs)
        : Long.compare(offset, other.offset);
  }
}
