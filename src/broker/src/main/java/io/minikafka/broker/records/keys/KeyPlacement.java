package io.minikafka.broker.records.keys;

import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import org.jspecify.annotations.Nullable;

/** Chooses the partition of a key, for the records of one request. */
public interface KeyPlacement {
  Result<Integer> partition(Topic topic, byte[] key, boolean isTombstone);

  static KeyPlacement always(ClientHash hash) {
    return (topic, key, _) -> Result.done(hash.partition(key, topic.partitions().size()));
  }

  /** Samples the topic at the first key, which blocks, and then follows its hash. */
  static KeyPlacement sampling() {
    return new KeyPlacement() {
      private @Nullable KeyPlacement sampled;

      @Override
      public Result<Integer> partition(Topic topic, byte[] key, boolean isTombstone) {
        sampled = sampled == null ? TopicKeys.sample(topic, true).following() : sampled;
        return sampled.partition(topic, key, isTombstone);
      }
    };
  }
}
