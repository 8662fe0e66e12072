package io.minikafka.broker.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What producers were told, and what a consumer of the target must therefore see. */
final class JobTable {
  private final List<Row> rows = new ArrayList<>();
  private final boolean mayRepeat;
  private long nowMs;
  private long latestMs;
  private long changedByOperator;

  /** From the response to a pause until the request for a resume. */
  boolean isPaused;

  /**
   * @param mayRepeat whether crashes can repeat jobs
   */
  JobTable(boolean mayRepeat) {
    this.mayRepeat = mayRepeat;
  }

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

    // The operator's requests that have changed the job, or may have.
    private int cancels;
    private int runs;

    /** Before its due time if the operator has run it. */
    private long deliverByMs;

    private Row(int id, String key, long dueMs, boolean isCancellation, State state) {
      this.id = id;
      this.key = key;
      this.dueMs = dueMs;
      this.deliverByMs = dueMs;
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
    latestMs = Math.max(latestMs, timeMs);
    rows.forEach(row -> row.wasDue |= row.dueMs <= timeMs);
  }

  void onAcknowledged(Row row) {
    row.state = State.ACKNOWLEDGED;
    for (Row earlier : rows.subList(0, row.id)) {
      earlier.cancelledInTime |=
          earlier.key.equals(row.key) && !earlier.wasDue && earlier.runs == 0;
    }
  }

  Row row(int id) {
    return rows.get(id);
  }

  void onRequested(Row row, boolean cancels) {
    row.cancels += cancels ? 1 : 0;
    row.runs += cancels ? 0 : 1;
  }

  /** The broker has responded to the operator, and says whether the job still waited. */
  void onChanged(Row row, boolean cancels, boolean waited) {
    if (!waited) {
      row.cancels -= cancels ? 1 : 0;
      row.runs -= cancels ? 0 : 1;
      return;
    }
    changedByOperator++;
    if (cancels) {
      check(row.deliveries == 0 || mayRepeat, "cancelled", row);
      row.cancelledInTime = true;
    } else {
      row.deliverByMs = Math.min(row.deliverByMs, latestMs);
    }
  }

  void onDelivered(int id, String key, long timestamp) {
    Row row = rows.get(id);
    check(row.key.equals(key) && (row.dueMs == timestamp || row.runs > 0), "changed", row);
    check(row.state != State.ABORTED && row.state != State.IN_TRANSACTION, "aborted", row);
    check(row.wasDue || row.runs > 0, "early", row);
    check(!isPaused, "paused", row);
    check(!row.cancelledInTime, "cancelled", row);
    check(++row.deliveries == 1 || mayRepeat, "duplicate", row);
  }

  /** Every job that was due by this time is delivered, unless a later record may have its key. */
  void checkDeliveredBy(long timeMs) {
    for (Row row : rows) {
      check(row.deliverByMs > timeMs || !certainlyWaits(row), "lost", row);
    }
  }

  boolean hasFutureJob(String key) {
    return rows.stream()
        .anyMatch(row ->
            row.key.equals(key) && !row.isCancellation && !row.wasDue && !row.cancelledInTime);
  }

  /** A list must have every job that certainly waits, and none that certainly does not. */
  void checkWaiting(List<Row> listed) {
    for (Row row : listed) {
      check(row.state == State.ACKNOWLEDGED || row.state == State.UNKNOWN, "listed", row);
      check(!row.cancelledInTime && (row.deliveries == 0 || mayRepeat), "listed", row);
      check(later(row).noneMatch(later -> later.state == State.ACKNOWLEDGED), "listed", row);
    }
    for (Row row : rows) {
      check(!certainlyWaits(row) || listed.contains(row), "unlisted", row);
    }
  }

  void checkHasDelivery(String key) {
    if (rows.stream().noneMatch(row -> row.key.equals(key) && row.deliveries > 0)) {
      throw new Violation("not delivered", key);
    }
  }

  private boolean certainlyWaits(Row row) {
    return row.state == State.ACKNOWLEDGED
        && !row.isCancellation
        && row.deliveries == 0
        && row.cancels == 0
        && later(row).allMatch(later -> later.state == State.ABORTED);
  }

  /** The later records with the same key. */
  private Stream<Row> later(Row row) {
    return rows.subList(row.id + 1, rows.size()).stream()
        .filter(later -> later.key.equals(row.key));
  }

  long changedByOperator() {
    return changedByOperator;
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
