package io.minikafka.log.backup;

import io.minikafka.log.state.LogLocks;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.ProducerStates;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The state of all logs at one instant. If the cut includes an append, it includes every append to
 * any log that finished earlier, so a committed offset never lies beyond its records. Any other
 * state that must agree with the logs belongs in {@link Position}.
 *
 * <p>Appends pause only while the states are read from memory. Retention, compaction and repair of
 * a log wait until it has been visited.
 */
final class ConsistentCut {
  private ConsistentCut() {}

  /** The producer state can trail the log by one append, which recovery replays. */
  record Position(OpenLog log, LogState state, ProducerStates.Snapshot producers) {}

  interface Visitor {
    /** The segment files of the state keep their names during this call. */
    void visit(Position position) throws IOException;
  }

  /** One cut at a time, because nothing else orders the locks of different logs. */
  static void take(List<OpenLog> logs, Visitor visitor) throws IOException {
    Deque<LogLocks.Scope> held = new ArrayDeque<>(logs.size());
    try {
      logs.forEach(log -> held.add(log.locks().changeSegments()));
      for (Position position : positions(logs)) {
        visitor.visit(position);
        held.remove().close();
      }
    } finally {
      held.forEach(LogLocks.Scope::close);
    }
  }

  private static List<Position> positions(List<OpenLog> logs) {
    Deque<LogLocks.Scope> held = new ArrayDeque<>(logs.size());
    try {
      logs.forEach(log -> held.add(log.locks().changeEnd()));
      return logs.stream()
          .map(log -> new Position(log, log.state(), log.producers().snapshot()))
          .toList();
    } finally {
      held.forEach(LogLocks.Scope::close);
    }
  }
}
