package io.minikafka.broker.fetch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections that are replaying a backlog. {@link ReadAhead} uses the time in which a core
 * would wait for a consumer. With more replays than cores, other consumers already fill that time,
 * and records that wait for their fetch only leave the processor's caches. Thread-safe.
 */
public final class Replays {
  private final Set<ReadAhead> running = ConcurrentHashMap.newKeySet();
  private final int cores;

  public Replays(int cores) {
    this.cores = cores;
  }

  void add(ReadAhead replay) {
    running.add(replay);
  }

  void remove(ReadAhead replay) {
    running.remove(replay);
  }

  boolean exceedCores() {
    return running.size() > cores;
  }
}
