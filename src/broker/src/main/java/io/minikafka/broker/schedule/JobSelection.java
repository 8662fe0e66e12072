package io.minikafka.broker.schedule;

import java.nio.ByteBuffer;
import java.util.List;

/** The jobs that a request is about. */
public sealed interface JobSelection {
  int size();

  /** The newest job of each key. */
  record Keys(List<ByteBuffer> keys) implements JobSelection {
    @Override
    public int size() {
      return keys.size();
    }
  }

  /**
   * The records that the caller has seen.
   *
   * @param checkedTo no record below this offset replaces or cancels them
   */
  record Versions(List<Position> jobs, long checkedTo) implements JobSelection {
    @Override
    public int size() {
      return jobs.size();
    }
  }
}
