package io.minikafka.directory;

import static io.minikafka.codec.Field.field;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The offset at which each partition continues after a loss. It is above the lost records' offsets,
 * so a consumer that has read those skips none of the new ones.
 *
 * <p>The gap up to it is written only with the next record, because ordinary clients fail on a log
 * that ends in a gap. Any thread; changes block.
 *
 * <pre>
 * u32 leader epoch of a restore, u32 gap that its first start must add, list(id topic, u32 partition, u64 offset)
 * </pre>
 *
 * <p>The gap is a batch that holds nothing else, as in an import. Control batches and imported
 * batches do not cause it. A restore with {@code --at} first raises these offsets to those of the
 * latest recovery point. A start deletes a corrupt file, and warns.
 */
public final class ResumeOffsets {
  public static final String NAME = "resume-offsets";
  public static final String PATH = "meta/" + NAME;
  public static final int DEFAULT_GAP = 1_000_000;

  /**
   * Stands for the restore of a volume snapshot or a copy, which starts no epoch. Nothing tells two
   * of them apart, so an interrupted first start adds the gap again.
   */
  public static final int NO_EPOCH = 0;

  private static final System.Logger LOG = System.getLogger(ResumeOffsets.class.getName());

  private static final Codec<Map.Entry<PartitionId, Long>> ROW =
      Messages.of(
          (topic, partition, offset) -> Map.entry(new PartitionId(topic, partition), offset),
          field("topic", Codecs.ID, (Map.Entry<PartitionId, Long> row) -> row.getKey().topicId()),
          field(
              "partition",
              Codecs.U32,
              (Map.Entry<PartitionId, Long> row) -> row.getKey().partition()),
          field("offset", Codecs.U64, (Map.Entry<PartitionId, Long> row) -> row.getValue()));

  private static final Codec<State> FORMAT =
      Messages.of(
          (epoch, gap, rows) -> new State(epoch, gap, Map.of()).raised(rows),
          field("restoreEpoch", Codecs.U32, State::restoreEpoch),
          field("pendingGap", Codecs.U32, State::pendingGap),
          field("offsets", Codecs.list(ROW), (State all) -> List.copyOf(all.offsets.entrySet())));

  private final StoredValue<State> file;
  private volatile State state;

  // Guarded by this.
  private int gap = DEFAULT_GAP;
  private Predicate<UUID> isConsumed = _ -> true;

  private record State(int restoreEpoch, int pendingGap, Map<PartitionId, Long> offsets) {
    State raised(Collection<Map.Entry<PartitionId, Long>> rows) {
      Map<PartitionId, Long> all = new HashMap<>(offsets);
      rows.forEach(row -> all.merge(row.getKey(), row.getValue(), Math::max));
      return new State(restoreEpoch, pendingGap, all);
    }
  }

  /** {@code stored} is the value of {@link #NAME}. */
  public ResumeOffsets(MetaStore meta, Optional<ByteBuffer> stored) throws IOException {
    this.file = new StoredValue<>(meta, NAME, FORMAT);
    this.state = file.decode(stored).orElse(new State(0, 0, Map.of()));
  }

  /** Reads the value of {@link #NAME} in a recovery point. */
  public static Map<PartitionId, Long> decode(ByteBuffer stored) {
    return FORMAT.readAll(stored).offsets;
  }

  /** Has no effect once the log has reached it; 0 if there is none. Never blocks. */
  public long of(PartitionId id) {
    return state.offsets.getOrDefault(id, 0L);
  }

  /** Makes the first start after the restore with this epoch add another gap than its own. */
  public synchronized void setRestoreGap(int epoch, int size) throws IOException {
    write(new State(epoch, size, state.offsets));
  }

  /**
   * Adds the gap of a restore, and drops the offsets that have no effect. Call it after recovery
   * and before the first append.
   *
   * @param size 0 turns all gaps off
   * @param consumed whether applications can read a topic
   * @param ends of all logs
   * @param restoreEpoch present until a start has completed a restore that may have lost records
   */
  public synchronized void start(
      int size, Predicate<UUID> consumed, Map<PartitionId, Long> ends, OptionalInt restoreEpoch) {
    gap = size;
    isConsumed = consumed;
    int epoch = restoreEpoch.orElse(state.restoreEpoch);
    int pending = epoch != NO_EPOCH && epoch == state.restoreEpoch ? state.pendingGap : gap;
    int added = restoreEpoch.isPresent() && gap > 0 ? pending : 0;
    State next = new State(epoch, 0, Map.of()).raised(after(ends, added));
    if (!next.equals(state)) {
      state = file.writeOrWarn(next);
    }
    if (added > 0) {
      LOG.log(
          System.Logger.Level.INFO,
          "After the restore, the next record of each partition follows a gap of {0}",
          Counted.grouped(added, "offset"));
    }
  }

  /** For a loss of unknown size, before clients are served. Returns the size of the gap. */
  public synchronized int addGap(Map<PartitionId, Long> ends) {
    state = file.writeOrWarn(state.raised(after(ends, gap)));
    return gap;
  }

  /** For a loss of known size, before it happens. Returns false if no partition gets a gap. */
  public synchronized boolean raise(Map<PartitionId, Long> highestEnds) throws IOException {
    var rows = highestEnds.entrySet().stream().filter(row -> hasGaps(row.getKey())).toList();
    if (!rows.isEmpty()) {
      write(state.raised(rows));
    }
    return !rows.isEmpty();
  }

  private List<Map.Entry<PartitionId, Long>> after(Map<PartitionId, Long> ends, int added) {
    List<Map.Entry<PartitionId, Long>> rows = new ArrayList<>();
    ends.forEach((id, end) -> {
      long offset = Math.max(end, of(id)) + added;
      if (offset > end && hasGaps(id)) {
        rows.add(Map.entry(id, offset));
      }
    });
    return rows;
  }

  private boolean hasGaps(PartitionId id) {
    return gap > 0 && isConsumed.test(id.topicId());
  }

  private void write(State next) throws IOException {
    file.write(next);
    state = next;
  }
}
