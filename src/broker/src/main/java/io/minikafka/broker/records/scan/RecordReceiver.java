package io.minikafka.broker.records.scan;

import io.minikafka.result.Result;

/** Receives the records at a list of offsets. */
public interface RecordReceiver<R> {
  /**
   * Returns whether to go on.
   *
   * @param index of the offset in the list
   * @param record valid only during the call; refused with OFFSET_OUT_OF_RANGE if there is none
   */
  boolean accept(int index, Result<R> record);
}
