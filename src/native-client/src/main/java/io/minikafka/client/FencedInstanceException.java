package io.minikafka.client;

/**
 * Another process has joined the group with the same instance name and replaced this member. This
 * subscription never rejoins, because the two would keep fencing each other. Call {@link
 * Consumer#unsubscribe} or end the process.
 */
public final class FencedInstanceException extends MinikafkaException {
  private static final long serialVersionUID = 1;

  FencedInstanceException(String message) {
    super(message, null);
  }
}
