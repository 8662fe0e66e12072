package io.minikafka.log.flush;

/** Decides how the logs of a data directory share fsyncs. */
public interface FlushScheduler {
  /**
   * Requests a flush of everything written to a log so far. Any thread; never blocks.
   *
   * @param appends how many wait for it
   * @param pendingBytes an estimate
   */
  void request(LogFlusher log, int appends, int pendingBytes);
}
