package io.minikafka.directory;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The leader epochs that single partitions have started, after a crash, a truncating repair or the
 * restore of a topic. Immutable.
 *
 * <pre>
 * u32 highest epoch, list(id topic, u32 partition, list(u32 leader epoch, u32 log epoch, u64 offset))
 * </pre>
 *
 * <p>It holds the last eight epochs of each partition. A start deletes a corrupt file, and warns.
 *
 * @param highestEpoch outlives its topic, because clients remember epochs by topic name
 */
record Truncations(int highestEpoch, Map<PartitionId, List<Truncations.Start>> partitions) {
  static final Truncations NONE = new Truncations(0, Map.of());

  /** Limits the memory. A forgotten epoch seems to last until the oldest remembered start. */
  private static final int MAX_STARTS = 8;

  private static final Codec<Start> START =
      Messages.of(
          Start::new,
          field("leaderEpoch", Codecs.U32, Start::leaderEpoch),
          field("logEpoch", Codecs.U32, Start::logEpoch),
          field("offset", Codecs.U64, Start::offset));

  private static final Codec<Row> ROW =
      Messages.of(
          (topic, partition, starts) -> new Row(new PartitionId(topic, partition), starts),
          field("topic", Codecs.ID, (Row row) -> row.id().topicId()),
          field("partition", Codecs.U32, (Row row) -> row.id().partition()),
          field("starts", Codecs.list(START), Row::starts));

  static final Codec<Truncations> FORMAT =
      Messages.of(
          Truncations::ofRows,
          field("highestEpoch", Codecs.U32, Truncations::highestEpoch),
          field("partitions", Codecs.list(ROW), Truncations::rows));

  /** See {@link EpochStore.Loss} for the log epoch. */
  record Start(int leaderEpoch, int logEpoch, long offset) {}

  private record Row(PartitionId id, List<Start> starts) {}

  private static Truncations ofRows(int highestEpoch, List<Row> rows) {
    Map<PartitionId, List<Start>> partitions = new HashMap<>();
    rows.forEach(row -> partitions.put(row.id, row.starts));
    return new Truncations(highestEpoch, partitions);
  }

  private List<Row> rows() {
    return partitions.entrySet().stream()
        .map(one -> new Row(one.getKey(), one.getValue()))
        .toList();
  }

  /** Oldest first. */
  List<Start> of(PartitionId id) {
    return partitions.getOrDefault(id, List.of());
  }

  Truncations with(int epoch, Map<PartitionId, EpochStore.Loss> losses) {
    Map<PartitionId, List<Start>> all = new HashMap<>(partitions);
    losses.forEach((id, loss) -> {
      List<Start> starts = new ArrayList<>(of(id));
      int logEpoch = loss.logEpoch();
      // Epochs without records go first, so that a crash loop displaces no other.
      while (!starts.isEmpty() && starts.getLast().offset >= loss.from()) {
        logEpoch = Math.max(logEpoch, starts.removeLast().logEpoch);
      }
      if (starts.size() >= MAX_STARTS) {
        starts.removeFirst();
      }
      starts.add(new Start(epoch, logEpoch, loss.from()));
      all.put(id, List.copyOf(starts));
    });
    return new Truncations(epoch, all);
  }

  Truncations without(Predicate<PartitionId> deleted) {
    Map<PartitionId, List<Start>> kept = new HashMap<>(partitions);
    kept.keySet().removeIf(deleted);
    return new Truncations(highestEpoch, kept);
  }
}
