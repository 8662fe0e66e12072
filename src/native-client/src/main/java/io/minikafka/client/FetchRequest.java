package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.List;
import java.util.UUID;

/**
 * One long poll over many partitions.
 *
 * @param partitions the partitions to read; in a fetch session, only new and changed partitions
 */
record FetchRequest(int maxWaitMs, int minBytes, int maxBytes, List<Part> partitions) {

  /**
   * @param lastEpoch the log epoch of the last batch read; 0 if none. The broker uses it to detect
   *     that the log has since been truncated
   */
  record Part(TopicPartition partition, UUID topicId, long offset, int lastEpoch, int maxBytes) {}
}
