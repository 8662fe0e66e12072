package io.minikafka.partition;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;

/** The answer to an append. */
public sealed interface AppendResult {
  /**
   * The batch is in the log.
   *
   * @param baseOffset of its first record
   * @param durable the durable offset when this was answered
   * @param logStart the log start offset
   * @param appendTime the broker's clock at the append, ms
   * @param epoch the log epoch the batch was written in
   * @param reached {@link Durability#WRITTEN} or {@link Durability#FLUSHED}: what is true of it now
   * @param duplicate the batch is a retry and was not written again
   */
  record Appended(
      long baseOffset,
      long durable,
      long logStart,
      long appendTime,
      int epoch,
      Durability reached,
      boolean duplicate)
      implements AppendResult {}

  /** The batch is not acknowledged. */
  record Refused(Refusal refusal) implements AppendResult, Refusal.Carrier {
    public Refused(BrokerError error, String message) {
      this(Refusal.of(error, message));
    }
  }
}
