package io.minikafka.directory;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the logs have lost records. A client needs an epoch to tell which history its position
 * belongs to.
 *
 * <p>Each restore starts one epoch for all partitions. It is higher than every leader epoch and log
 * epoch that the lost broker can have used. Kafka clients see it as the leader epoch (KIP-320), and
 * no later batch has a lower log epoch. The {@link Truncations} of single partitions add epochs in
 * between. They are stored apart, because release 0.5.0 takes this value as proof of a restore.
 * Immutable.
 *
 * <pre>
 * list(u32 epoch), list(id topic, u32 partition, list(u64 offset at which each epoch starts))
 * </pre>
 */
public final class LeaderEpochs {
  /** Kafka's value for an unknown epoch. */
  public static final int UNKNOWN = -1;

  /** More than the log epochs that a broker can use up after a backup. */
  public static final int RESTORE_STEP = 1000;

  /** Before the first restore. */
  public static final LeaderEpochs INITIAL = new LeaderEpochs(0, List.of(), Map.of());

  public static final String NAME = "leader-epochs";

  /** Limits the memory. A forgotten epoch seems to last until the oldest remembered restore. */
  private static final int MAX_RESTORES = 8;

  private static final Codec<Stored> FORMAT =
      Messages.of(
          Stored::new,
          field("epochs", Codecs.list(Codecs.U32), Stored::epochs),
          field(
              "partitions",
              Codecs.list(
                  Messages.of(
                      (topic, partition, offsets) ->
                          new Starts(new PartitionId(topic, partition), offsets),
                      field("topic", Codecs.ID, (Starts one) -> one.id().topicId()),
                      field("partition", Codecs.U32, (Starts one) -> one.id().partition()),
                      field("offsets", Codecs.list(Codecs.U64), Starts::offsets))),
              Stored::partitions));

  private record Stored(List<Integer> epochs, List<Starts> partitions) {}

  private record Starts(PartitionId id, List<Long> offsets) {}

  /** The offset at which an epoch ended. */
  public record End(int epoch, long offset) {}

  private final int current;
  private final List<Integer> epochs;

  /** Ascending, one offset for each epoch. A partition that is absent was empty at each restore. */
  private final Map<PartitionId, long[]> starts;

  private final Truncations truncations;

  private LeaderEpochs(int current, List<Integer> epochs, Map<PartitionId, long[]> starts) {
    this(current, epochs, starts, Truncations.NONE);
  }

  private LeaderEpochs(
      int current, List<Integer> epochs, Map<PartitionId, long[]> starts, Truncations truncations) {
    this.current = current;
    this.epochs = epochs;
    this.starts = starts;
    this.truncations = truncations;
  }

  LeaderEpochs with(Truncations changed) {
    return new LeaderEpochs(current, epochs, starts, changed);
  }

  Truncations truncations() {
    return truncations;
  }

  /** Higher than every leader epoch so far. */
  public int next() {
    return Math.addExact(Math.max(current, truncations.highestEpoch()), 1);
  }

  /** Empty if the data was never restored. */
  public static Optional<LeaderEpochs> load(MetaStore meta) throws IOException {
    try {
      return meta.read(NAME).map(stored -> decode(stored.value()));
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(meta.place(NAME), e.getMessage()), e);
    }
  }

  /** Throws {@link MalformedException} if the stored value is corrupt. */
  public static LeaderEpochs decode(ByteBuffer value) {
    Stored stored = FORMAT.readAll(value);
    int count = stored.epochs.size();
    if (count == 0 || stored.partitions.stream().anyMatch(one -> one.offsets.size() != count)) {
      throw new MalformedException("the offsets do not match the epochs");
    }
    Map<PartitionId, long[]> starts = new HashMap<>();
    for (Starts one : stored.partitions) {
      starts.put(one.id, one.offsets.stream().mapToLong(Long::longValue).toArray());
    }
    return new LeaderEpochs(stored.epochs.getLast(), stored.epochs, starts);
  }

  /**
   * Adds the later epochs of a history that a restore abandons, so that its clients see a
   * truncation.
   *
   * @param forks where each log diverges from that history; the added epochs are empty and start
   *     there
   */
  public LeaderEpochs followedBy(LeaderEpochs abandoned, Map<PartitionId, Long> forks) {
    List<Integer> all = new ArrayList<>(epochs);
    abandoned.epochs.stream().filter(epoch -> epoch > current).forEach(all::add);
    Map<PartitionId, long[]> merged = new HashMap<>();
    forks.forEach((id, fork) -> {
      long[] offsets = new long[all.size()];
      Arrays.setAll(offsets, i -> i < epochs.size() ? Math.min(start(id, i), fork) : fork);
      merged.put(id, offsets);
    });
    return new LeaderEpochs(Math.max(current, abandoned.current), all, merged);
  }

  /** Durably adds a restore that starts {@code epoch} at these log end offsets. */
  public void storeRestore(MetaStore meta, int epoch, Map<PartitionId, Long> ends)
      throws IOException {
    int first = Math.max(0, epochs.size() + 1 - MAX_RESTORES);
    List<Integer> kept = new ArrayList<>(epochs.subList(first, epochs.size()));
    kept.add(epoch);
    List<Starts> partitions = new ArrayList<>();
    ends.forEach((id, end) -> {
      List<Long> offsets = new ArrayList<>();
      for (int i = first; i < epochs.size(); i++) {
        // A repair may have truncated the log since then.
        offsets.add(Math.min(start(id, i), end));
      }
      offsets.add(end);
      partitions.add(new Starts(id, offsets));
    });
    BufferSink out = new BufferSink(256);
    FORMAT.write(new Stored(kept, partitions), out);
    meta.replace(
        NAME, out.toBuffer(), meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L));
  }

  /** The epoch of the latest restore. */
  public int current() {
    return current;
  }

  /** The leader epoch of a partition. */
  public int current(PartitionId id) {
    List<Truncations.Start> own = truncations.of(id);
    return own.isEmpty() ? current : Math.max(current, own.getLast().leaderEpoch());
  }

  /** Whether a client that sends this epoch must refresh its metadata and validate its position. */
  public boolean fences(PartitionId id, int epoch) {
    return epoch >= 0 && epoch < current(id);
  }

  /** The leader epoch in which an offset was written, or will be. */
  public int epochAt(PartitionId id, long offset) {
    int epoch = 0;
    for (int i = epochs.size() - 1; i >= 0 && epoch == 0; i--) {
      epoch = start(id, i) <= offset ? epochs.get(i) : 0;
    }
    for (Truncations.Start start : truncations.of(id)) {
      if (start.offset() <= offset) {
        epoch = Math.max(epoch, start.leaderEpoch());
      }
    }
    return epoch;
  }

  /**
   * Where the history of a leader epoch diverges from this log.
   *
   * @return empty if nothing was lost since that epoch
   */
  public Optional<End> endOf(PartitionId id, int epoch) {
    int found = epochs.stream().filter(one -> one <= epoch).reduce(0, Math::max);
    long end = endByRestore(id, epoch);
    for (Truncations.Start start : truncations.of(id)) {
      if (start.leaderEpoch() > epoch) {
        end = Math.min(end, start.offset());
      } else {
        found = Math.max(found, start.leaderEpoch());
      }
    }
    return end == Long.MAX_VALUE ? Optional.empty() : Optional.of(new End(found, end));
  }

  /** Like {@link #endOf} for a log epoch, with {@code Long.MAX_VALUE} instead of empty. */
  public long endOfLogEpoch(PartitionId id, int logEpoch) {
    long end = endByRestore(id, logEpoch);
    for (Truncations.Start start : truncations.of(id)) {
      if (start.logEpoch() > logEpoch) {
        end = Math.min(end, start.offset());
      }
    }
    return end;
  }

  private long endByRestore(PartitionId id, int epoch) {
    for (int i = 0; i < epochs.size(); i++) {
      if (epochs.get(i) > epoch) {
        return start(id, i);
      }
    }
    return Long.MAX_VALUE;
  }

  private long start(PartitionId id, int index) {
    long[] offsets = starts.get(id);
    if (offsets != null) {
      return offsets[index];
    }
    // A topic that was restored since has batches of earlier epochs, and none of them was lost.
    return TopicIds.isRestored(id.topicId()) ? Long.MAX_VALUE : 0;
  }
}
