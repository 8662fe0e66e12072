package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.Map;

/**
 * Receives the result of {@code commitAsync}. Callbacks run in commit order on the polling thread,
 * inside a later call of the consumer.
 */
public interface CommitCallback {
  /** Called when all the offsets are on stable storage. */
  void committed(Map<TopicPartition, CommittedOffset> offsets);

  /**
   * Called when the commit failed. After a {@link CommitRefusedException} the commit was not
   * stored; after other exceptions it may have been.
   */
  void failed(Map<TopicPartition, CommittedOffset> offsets, MinikafkaException why);
}
