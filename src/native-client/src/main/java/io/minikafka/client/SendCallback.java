package io.minikafka.client;

/**
 * Receives the result of sending a record. Exactly one method is called, once. Callbacks of a
 * partition's accepted records run in send order, usually on a client thread. A record that is
 * rejected at once is reported on the sender's thread. A callback must be short and must not block,
 * because it delays later acknowledgements.
 *
 * <p>A callback may call {@link Producer#send}, which then never waits, because that could
 * deadlock. The new record fails at once with {@link BufferFullException} if the buffer is full, or
 * with {@link NotSentException} if metadata is missing. It is therefore better to resend failed
 * records from another thread.
 *
 * <p>These rules also apply to actions chained to the future that {@code send} returns.
 */
public interface SendCallback {
  /** Called when the record is in the log. */
  void acknowledged(Ack ack);

  /**
   * Called when the send failed. After an {@link UnknownOutcomeException}, the record may have been
   * written anyway. After any other failure, the record is not in the log.
   */
  void failed(MinikafkaException failure);
}
