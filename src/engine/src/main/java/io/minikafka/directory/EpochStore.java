package io.minikafka.directory;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The current {@link LeaderEpochs} of a data directory. Whatever makes a running broker use offsets
 * again must start an epoch here, before a client can see the new records. Any thread; changes
 * block.
 */
public final class EpochStore {
  public static final String NAME = "truncations";

  private static final System.Logger LOG = System.getLogger(EpochStore.class.getName());

  private final MetaStore meta;
  private final LongSupplier nanoTime;
  private final Map<PartitionId, Loss> losses = new ConcurrentHashMap<>();
  private volatile OptionalLong lastLossNanos = OptionalLong.empty();
  private volatile LeaderEpochs epochs;

  /**
   * Offsets of a partition that may get other records than clients have read.
   *
   * @param from the first of them
   * @param end the log end offset; above {@code from} if a restored topic replaces another
   * @param logEpoch the first log epoch of the new records; 0 exempts native consumers
   */
  public record Reuse(long from, long end, int logEpoch) {}

  /** A reuse in this process that is known, or likely, to have invalidated positions. */
  public record Loss(int epoch, long from, long end, long atNanos) {}

  /** {@code stored} is the value of {@link #NAME}. */
  public EpochStore(
      MetaStore meta, LeaderEpochs restores, Optional<ByteBuffer> stored, LongSupplier nanoTime)
      throws IOException {
    this.meta = meta;
    this.nanoTime = nanoTime;
    try {
      this.epochs = restores.with(stored.map(Truncations.FORMAT::readAll).orElse(Truncations.NONE));
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(meta.place(NAME), e.getMessage()), e);
    }
  }

  /** Returns the same object until something changes. */
  public LeaderEpochs epochs() {
    return epochs;
  }

  /** Whether any partition has started an epoch by itself. */
  public boolean hasTruncations() {
    return !epochs.truncations().partitions().isEmpty();
  }

  /** Starts an epoch in partitions that have lost records. */
  public synchronized void startAfterLoss(Map<PartitionId, Reuse> reused) {
    Truncations next = store(epochs.truncations().with(epochs.next(), reused));
    // First, so that no client is served in the new epoch without the checks.
    addLosses(next.highestEpoch(), reused);
    epochs = epochs.with(next);
  }

  /**
   * Starts an epoch in partitions that may have lost nothing. That costs clients one validation.
   */
  public synchronized void startAfterCrash(Map<PartitionId, Reuse> reused) {
    epochs = epochs.with(store(epochs.truncations().with(epochs.next(), reused)));
  }

  /** Follows {@link #startAfterCrash} if there is evidence of a loss, before clients are served. */
  public synchronized void confirmLoss(Map<PartitionId, Reuse> reused) {
    addLosses(epochs.truncations().highestEpoch(), reused);
  }

  private void addLosses(int epoch, Map<PartitionId, Reuse> reused) {
    long now = nanoTime.getAsLong();
    reused.forEach((id, reuse) -> losses.put(id, new Loss(epoch, reuse.from, reuse.end, now)));
    lastLossNanos = OptionalLong.of(now);
  }

  public Optional<Loss> lastLoss(PartitionId id) {
    return Optional.ofNullable(losses.get(id));
  }

  /** When any partition last had a {@link Loss}. */
  public OptionalLong lastLossNanos() {
    return lastLossNanos;
  }

  public synchronized void forgetTopics(Predicate<UUID> deleted) {
    Predicate<PartitionId> gone = id -> deleted.test(id.topicId());
    if (epochs.truncations().partitions().keySet().stream().anyMatch(gone)) {
      losses.keySet().removeIf(gone);
      epochs = epochs.with(store(epochs.truncations().without(gone)));
    }
  }

  /** A full disk must not prevent a start or a deletion. The next change stores everything. */
  private Truncations store(Truncations next) {
    try {
      long version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
      meta.replaceFromReserve(NAME, BufferSink.encode(Truncations.FORMAT, next), version);
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot write {0}; restart the Kafka clients after the next restart of the broker: {1}",
          meta.place(NAME),
          e.getMessage());
    }
    return next;
  }
}
