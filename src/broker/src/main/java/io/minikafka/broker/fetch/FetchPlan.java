package io.minikafka.broker.fetch;

import io.minikafka.partition.Partition;
import java.util.List;

/**
 * What a fetch reads; {@link FetchRun} decides when and on which thread. Used by one thread at a
 * time.
 *
 * @param <R> the response
 */
interface FetchPlan<R> {
  /** The partitions whose progress may complete the fetch. */
  List<Partition> watched();

  /**
   * Returns a count of wake-ups from partitions outside {@link #watched}. A fetch session needs
   * this, because the session registers for its partitions' wake-ups itself and leaves {@code
   * watched} empty.
   */
  default long signals() {
    return 0;
  }

  /** Selects what the next {@link #read} covers. Call it first, on the connection's thread. */
  default void beforeRead() {}

  /** Whether the next {@link #read} may block on the disk, or take too long for an event loop. */
  boolean mayBlock();

  /**
   * Reads the available records. A partition's failure is reported in its part of the response.
   *
   * @param onWorker whether the calling thread is a worker, which may block
   */
  Attempt<R> read(boolean onWorker);

  /** Makes {@link #read} return only errors and offsets, for a client over its quota. */
  void omitRecords();

  /** Whether the last {@link #read} ran on an event loop and must be repeated on a worker. */
  default boolean isForWorker() {
    return false;
  }

  /**
   * Whether enough data has arrived since the last {@link #read} to justify another. It is cheap
   * and never blocks.
   */
  boolean worthReading();

  /** Called when the result of the last {@link #read} becomes the response. */
  default void onResponse(R response) {}

  /** Releases the records of a response that will not be sent. */
  void discard(R response);

  /**
   * The result of one read.
   *
   * @param complete the fetch need not wait, because it has enough data or an error
   * @param awaitsBucket the response has no records, but a download may provide some
   * @param records the number of records in the response, which may be estimated from offsets
   * @param bytes the size of those records
   */
  record Attempt<R>(R response, boolean complete, boolean awaitsBucket, long records, long bytes) {
    Attempt(R response, boolean complete, long records, long bytes) {
      this(response, complete, false, records, bytes);
    }
  }
}
