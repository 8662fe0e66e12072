package io.minikafka.broker.records.keys;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.codec.Bytes;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a key's partition with the hash that a topic's newest records show. Blocks; one thread at a
 * time.
 */
public final class KeyPlacement {
  private @Nullable Result<ClientHash> inferred;

  /** Every call must be for the same topic. */
  public Result<Integer> partition(Topic topic, byte[] key) {
    if (inferred == null) {
      inferred = sample(topic).map(keys -> keys.hashOr(ClientHash.MURMUR2));
    }
    return inferred.map(hash -> hash.partition(key, topic.partitions().size()));
  }

  /** Reads the newest keys, unless the topic has only one partition. */
  public static Result<KeySample> sample(Topic topic) {
    var keys = new KeySample(topic.partitions().size());
    if (topic.partitions().size() == 1) {
      return Result.done(keys);
    }
    List<Skipped> skipped = new ArrayList<>();
    topic.partitions().stream()
        .filter(partition -> partition.highWatermark() > partition.snapshot().start())
        .limit(KeySample.PARTITIONS)
        .forEach(partition -> addNewest(new Target(topic, partition), keys, skipped));
    skipped.removeIf(range -> range.reason() != Skipped.Reason.UNREADABLE);
    if (keys.size() == 0 && !skipped.isEmpty()) {
      Refusal why = skipped.getFirst().storageFailure();
      String message = "cannot tell how the topic's keys are partitioned: " + why.message();
      return Result.refused(
          Refusal.ofFields(why.error(), List.of(new Refusal.FieldError("partition", message))));
    }
    return Result.done(keys);
  }

  private static void addNewest(Target target, KeySample keys, List<Skipped> skipped) {
    long end = target.partition().highWatermark();
    long from = Math.max(target.partition().snapshot().start(), end - KeySample.OFFSETS);
    RawRecord.scan(
        target,
        from,
        end,
        (_, record) -> {
          ByteBuffer key = record.key();
          if (key != null) {
            keys.add(Bytes.of(key).toArray(), target.number());
          }
          return true;
        },
        skipped::add);
  }
}
