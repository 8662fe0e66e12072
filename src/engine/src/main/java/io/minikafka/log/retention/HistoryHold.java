package io.minikafka.log.retention;

/** Keeps the recovery points that a shorter history would drop. Any thread; never blocks. */
public interface HistoryHold {
  HistoryHold NONE = new HistoryHold() {};

  /** The earlier length of the history while it is on hold; otherwise 0. */
  default long heldHistoryMs() {
    return 0;
  }

  /** The bucket's history was written under a longer setting than any that is known. */
  default void onLongerHistory() {}

  /** How many points only the hold keeps, now or by its end. */
  default void onPointsHeld(int points) {}
}
