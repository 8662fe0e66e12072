package io.minikafka.broker.append;

import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.caller.Caller;
import io.minikafka.security.quota.Throttle;
import java.util.OptionalInt;

/**
 * Where the records of one request go.
 *
 * @param partition empty if the keys decide
 * @param quota is charged with the stored size of the records
 */
public record Destination(
    String topic, OptionalInt partition, KeyPlacement keys, boolean validateOnly, Throttle quota) {
  /** How long the caller must wait to be within its quota. */
  public int delayMs(Caller caller) {
    return quota.delayMs(caller.principal());
  }
}
