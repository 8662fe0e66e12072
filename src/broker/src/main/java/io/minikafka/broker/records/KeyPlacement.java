package io.minikafka.broker.records;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.codec.Bytes;
import io.minikafka.record.KeyHash;
import io.minikafka.record.Partitioner;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Finds a key's partition with the hash that a topic's producers use. Clients have different
 * defaults and do not tell the broker, so the hash is inferred from the newest records. Blocks; one
 * thread at a time.
 */
final class KeyPlacement {
  private static final int SAMPLED_PARTITIONS = 8;
  private static final int SAMPLED_OFFSETS = 32;

  /** The clients' defaults. The first one wins a tie. */
  private enum Hash {
    JAVA,
    LIBRDKAFKA,
    NATIVE,
    SARAMA;

    int partition(byte[] key, int count) {
      return switch (this) {
        case JAVA -> Partitioner.MURMUR2.partition(key, count);
        case LIBRDKAFKA -> {
          var crc = new CRC32();
          crc.update(key);
          yield (int) (crc.getValue() % count);
        }
        case NATIVE -> Partitioner.FNV1A.partition(key, count);
        case SARAMA -> Math.abs(KeyHash.fnv1a(key) % count);
      };
    }
  }

  private final Map<Hash, Integer> matches = new EnumMap<>(Hash.class);
  private int keys;
  private @Nullable Result<Hash> inferred;

  /** Every call must be for the same topic. */
  Result<Integer> partition(Topic topic, byte[] key) {
    int count = topic.partitions().size();
    if (inferred == null) {
      inferred = count == 1 ? Result.done(Hash.JAVA) : infer(topic);
    }
    return inferred.map(hash -> hash.partition(key, count));
  }

  private Result<Hash> infer(Topic topic) {
    List<Skipped> skipped = new ArrayList<>();
    topic.partitions().stream()
        .filter(partition -> partition.highWatermark() > partition.snapshot().start())
        .limit(SAMPLED_PARTITIONS)
        .forEach(partition -> sample(new Target(topic, partition), skipped));
    skipped.removeIf(range -> range.reason() != Skipped.Reason.UNREADABLE);
    if (keys == 0 && !skipped.isEmpty()) {
      return Result.refused(
          BrokerError.STORAGE_FAILED,
          "cannot tell how the topic's keys are partitioned: " + skipped.getFirst().message());
    }
    Hash best = Hash.JAVA;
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
    for (Hash hash : Hash.values()) {
      if (hash.partition(key, target.topic().partitions().size()) == target.number()) {
        matches.merge(hash, 1, Integer::sum);
      }
    }
  }
}
