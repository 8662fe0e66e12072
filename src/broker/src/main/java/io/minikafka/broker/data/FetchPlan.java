package io.minikafka.broker.data;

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

  /** Grows whenever a partition that is not {@link #watched} wakes the fetch. */
  default long signals() {
    return 0;
  }

  /** Whether reading now may wait for a disk, or is too much for an event loop. */
  boolean mayBlock();

  /** Reads what is there. What fails for one partition is said in its part of the answer. */
  Attempt<R> read();

  /** Makes {@link #read} return only errors and offsets, for a client over its quota. */
  void omitRecords();

  /** Whether the last {@link #read}, on an event loop, met what only the worker can look at. */
  default boolean isForWorker() {
    return false;
  }

  /**
   * Whether so much has come since the last {@link #read} that reading again is worth it. Cheap,
   * never blocks.
   */
  boolean worthReading();

  /** Called when the result of the last {@link #read} becomes the response. */
  default void onResponse(R response) {}

  /** Releases what a response holds that will not be sent. */
  void discard(R response);

  /**
   * One reading.
   *
   * @param complete there is as much as was asked for, or an error: no reason to wait
   * @param awaitsBucket it has no records, and a download may bring some
   * @param records that the response holds, as offsets count them
   * @param bytes of them
   */
  record Attempt<R>(R response, boolean complete, boolean awaitsBucket, long records, long bytes) {
    Attempt(R response, boolean complete, long records, long bytes) {
      this(response, complete, false, records, bytes);
    }
  }
}
