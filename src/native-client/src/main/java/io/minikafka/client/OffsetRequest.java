package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.UUID;

/**
 * An offset lookup for one partition.
 *
 * @param query a timestamp, or a constant such as the one for the log start; see {@link
 *     io.minikafka.protocol.ListOffsets.Query}
 */
record OffsetRequest(TopicPartition partition, UUID topicId, long query) {}
