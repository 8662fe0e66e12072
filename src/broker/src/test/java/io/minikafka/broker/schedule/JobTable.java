package io.minikafka.broker.schedule;

import java.util.ArrayList;
import java.util.List;

/** What producers were told, and what a consumer of the target must therefore see. */
final class JobTable {
  private final List<Row> rows = new ArrayList<>();
  private long nowMs;

  enum State {
    /** Sent, or refused in a way that may have left it in the log. */
    UNKNOWN,
    IN_TRANSACTION,
    ABORTED,
    ACKNOWLEDGED
  }

  /** One record of the schedule. The rows are in the order of the log. */
  static final class Row {
    final int id;
    final String key;
    final long dueMs;
    final boolean isCancellation;
    State state;
    private boolean wasDue;
    private boolean cancelledInTime;
    private int deliveries;

    private Row(int id, String key, long dueMs, boolean isCancellation, State state) {
      this.id = id;
      this.key = key;
      this.dueMs = dueMs;
      this.isCancellation = isCancellation;
      this.state = state;
    }

    @Override
    public String toString() {
      return "job %d with key %s, due at %d".formatted(id, key, dueMs);
    }
  }

  /** A guarantee does not hold. The message starts with its name. */
  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    Violation(String guarantee, Object detail) {
      super(guarantee + ": " + detail);
    }
  }

  Row add(String key, long dueMs, boolean isCancellation, State state) {
    var row = new Row(rows.size(), key, dueMs, isCancellation, state);
    row.wasDue = dueMs <= nowMs;
    rows.add(row);
    return row;
  }

  /** Call before the broker can read a new time. */
  void onClock(long timeMs) {
    nowMs = timeMs;
    rows.forEach(row -> row.wasDue |= row.dueMs <= timeMs);
  }

  void onAcknowledged(Row row) {
    row.state = State.ACKNOWLEDGED;
    for (Row earlier : rows.subList(0, row.id)) {
      earlier.cancelledInTime |= earlier.key.equals(row.key) && !earlier.wasDue;
    }
  }

  void onDelivered(int id, String key, long timestamp, boolean mayRepeat) {
    Row row = rows.get(id);
    check(row.key.equals(key) && row.dueMs == timestamp, "changed", row);
    check(row.state != State.ABORTED && row.state != State.IN_TRANSACTION, "aborted", row);
    check(row.wasDue, "early", row);
    check(!row.cancelledInTime, "cancelled", row);
    check(++row.deliveries == 1 || mayRepeat, "duplicate", row);
  }

  /** Every job that was due by this time is delivered, unless a later record may have its key. */
  void checkDeliveredBy(long timeMs) {
    for (Row row : rows) {
      if (row.state == State.ACKNOWLEDGED
          && !row.isCancellation
          && row.dueMs <= timeMs
          && row.deliveries == 0) {
        check(
            rows.subList(row.id + 1, rows.size()).stream()
                .anyMatch(later -> later.key.equals(row.key) && later.state != State.ABORTED),
            "lost",
            row);
      }
    }
  }

  boolean hasFutureJob(String key) {
    return rows.stream()
        .anyMatch(
            row ->
                row.key.equals(key) && !row.isCancellation && !row.wasDue && !row.cancelledInTime);
  }

  long delivered() {
    return rows.stream().filter(row -> row.deliveries > 0).count();
  }

  long cancelled() {
    return rows.stream().filter(row -> row.cancelledInTime && !row.isCancellation).count();
  }

  long aborted() {
    return rows.stream().filter(row -> row.state == State.ABORTED).count();
  }

  private static void check(boolean holds, String guarantee, Row row) {
    if (!holds) {
      throw new Violation(guarantee, row);
    }
  }
}
