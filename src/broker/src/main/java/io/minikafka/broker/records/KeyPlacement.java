package io.minikafka.broker.records;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.codec.Bytes;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a key's partition with the hash that a topic's producers use. Clients have different
 * defaults and do not tell the broker, so the hash is inferred from the newest records. Blocks; one
 * thread at a time.
 */
final class KeyPlacement {
  private static final int SAMPLED_PARTITIONS = 8;
  private static final int SAMPLED_OFFSETS = 32;

  private final Map<ClientHash, Integer> matches = new EnumMap<>(ClientHash.class);
  private int keys;
  private @Nullable Result<ClientHash> inferred;

  /** Every call must be for the same topic. */
  Result<Integer> partition(Topic topic, byte[] key) {
    int count = topic.partitions().size();
    if (inferred == null) {
      inferred = count == 1 ? Result.done(ClientHash.MURMUR2) : infer(topic);
    }
    return inferred.map(hash -> hash.partition(key, count));
  }

  private Result<ClientHash> infer(Topic topic) {
    List<Skipped> skipped = new ArrayList<>();
    topic.partitions().stream()
        .filter(partition -> partition.highWatermark() > partition.snapshot().start())
        .limit(SAMPLED_PARTITIONS)
        .forEach(partition -> sample(new Target(topic, partition), skipped));
    skipped.removeIf(range -> range.reason() != Skipped.Reason.UNREADABLE);
    if (keys == 0 && !skipped.isEmpty()) {
      Refusal why = skipped.getFirst().storageFailure();
      return Result.refused(
          why.error(), "cannot tell how the topic's keys are partitioned: " + why.message());
    }
    ClientHash best = ClientHash.MURMUR2;
    int toBeat = keys / 2;
    for (var match : matches.entrySet()) {
      if (match.getValue() > toBeat) {
        best = match.getKey();
        toBeat = match.getValue();
      }
    }
    return Result.done(best);
  }

  private void sample(Target target, List<Skipped> skipped) {
    long end = target.partition().highWatermark();
    long from = Math.max(target.partition().snapshot().start(), end - SAMPLED_OFFSETS);
    RawRecord.scan(
        target,
        from,
        end,
        (_, record) -> {
          ByteBuffer key = record.key();
          if (key != null) {
            count(target, Bytes.of(key).toArray());
          }
          return true;
        },
        skipped::add);
  }

  private void count(Target target, byte[] key) {
    keys++;
    for (ClientHash hash : ClientHash.values()) {
      if (hash.partition(key, target.topic().partitions().size()) == target.number()) {
        matches.merge(hash, 1, Integer::sum);
      }
    }
  }
}
