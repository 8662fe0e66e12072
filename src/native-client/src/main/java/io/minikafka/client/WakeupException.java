package io.minikafka.client;

/** A call was aborted by {@link Consumer#wakeup} or an interrupt. The consumer remains usable. */
public final class WakeupException extends MinikafkaException {
  private static final long serialVersionUID = 1;

  WakeupException() {
    super("the consumer was woken up or interrupted", null);
  }
}
