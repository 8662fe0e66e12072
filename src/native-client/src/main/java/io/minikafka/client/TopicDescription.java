package io.minikafka.client;

import java.util.Optional;
import java.util.UUID;

/**
 * A topic's metadata.
 *
 * @param id the topic id; empty for a topic that was only validated
 * @param internal whether the topic belongs to the broker; clients do not write to such topics
 */
public record TopicDescription(String name, Optional<UUID> id, int partitions, boolean internal) {}
