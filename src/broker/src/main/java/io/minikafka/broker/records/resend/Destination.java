package io.minikafka.broker.records.resend;

import io.minikafka.security.quota.Throttle;
import java.util.OptionalInt;

/**
 * Where copies of stored records go.
 *
 * @param partition empty to keep it within a topic, and otherwise to choose by key
 * @param quota is charged with the size of each copy
 */
public record Destination(
    String topic, OptionalInt partition, boolean validateOnly, Throttle quota) {}
