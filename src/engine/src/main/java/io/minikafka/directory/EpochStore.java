package io.minikafka.directory;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Removal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
  private volatile RecentLosses losses;
  private volatile Runnable onLoss = () -> {};
  private volatile LeaderEpochs epochs;

  // Guarded by this.
  private Supplier<Removal> removals = () -> Removal.NONE;

  /**
   * Offsets of a partition that may get other records than clients have read.
   *
   * @param from the first of them
   * @param end the log end offset; above {@code from} if a restored topic replaces another
   * @param logEpoch the first log epoch of the new records; 0 exempts native consumers
   */
  public record Reuse(long from, long end, int logEpoch) {}

  /**
   * {@code stored} is the value of {@link #NAME}, and {@code storedLosses} of {@link
   * RecentLosses#NAME}.
   */
  public EpochStore(
      MetaStore meta,
      LeaderEpochs restores,
      Optional<ByteBuffer> stored,
      Optional<ByteBuffer> storedLosses,
      LongSupplier nanoTime)
      throws IOException {
    this.meta = meta;
    this.nanoTime = nanoTime;
    this.epochs = restores.with(decode(NAME, Truncations.FORMAT, stored).orElse(Truncations.NONE));
    this.losses =
        decode(RecentLosses.NAME, RecentLosses.FORMAT, storedLosses).orElse(RecentLosses.NONE);
  }

  private <T> Optional<T> decode(String name, Codec<T> format, Optional<ByteBuffer> value)
      throws IOException {
    try {
      return value.map(bytes -> format.readAll(bytes.slice().order(ByteOrder.LITTLE_ENDIAN)));
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(meta.place(name), e.getMessage()), e);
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

  /** Call it at the first start after a restore that may have lost records, before a log opens. */
  public synchronized void confirmRestore() {
    setLosses(losses.withRestore(epochs.current()));
  }

  private void addLosses(int epoch, Map<PartitionId, Reuse> reused) {
    var now = OptionalLong.of(nanoTime.getAsLong());
    setLosses(
        losses
            .withRemoval(removals.get())
            .with(
                reused.entrySet().stream()
                    .map(
                        one ->
                            new Loss(
                                one.getKey(),
                                epoch,
                                one.getValue().from,
                                one.getValue().end,
                                now))));
    onLoss.run();
  }

  /**
   * Stores the removed members with the losses of this start, and with each later loss. Call it
   * before clients are served. {@code source} must not block.
   */
  public synchronized void trackRemovals(Supplier<Removal> source) {
    removals = source;
    RecentLosses next = losses.isEmpty() ? losses : losses.withRemoval(source.get());
    if (!next.equals(losses)) {
      setLosses(next);
    }
  }

  /** Sets the listener that runs after each later loss. */
  public void onLoss(Runnable listener) {
    onLoss = listener;
  }

  public RecentLosses recentLosses() {
    return losses;
  }

  /** Also for a deleted topic, whose consumers continue if it is restored. */
  public Optional<Loss> recentLoss(PartitionId id) {
    return losses.of(id, epochs);
  }

  /** Forgets the recent losses and returns true, unless there has been another. */
  public synchronized boolean forgetLosses(RecentLosses expected) {
    if (losses.isEmpty() || !losses.equals(expected.withPositions(losses.positions()))) {
      return false;
    }
    setLosses(RecentLosses.NONE);
    return true;
  }

  public synchronized void storePositions(List<RecentLosses.Position> valid) {
    if (!losses.isEmpty() && !losses.positions().equals(valid)) {
      // They can be large, and the reserve must remain for deletions.
      losses =
          store(
              RecentLosses.NAME,
              RecentLosses.FORMAT,
              losses.withPositions(valid),
              /* useReserve= */ false);
    }
  }

  private void setLosses(RecentLosses next) {
    losses = store(RecentLosses.NAME, RecentLosses.FORMAT, next, /* useReserve= */ true);
  }

  public synchronized void forgetTopics(Predicate<UUID> deleted) {
    Predicate<PartitionId> gone = id -> deleted.test(id.topicId());
    if (epochs.truncations().partitions().keySet().stream().anyMatch(gone)) {

      epochs = epochs.with(store(epochs.truncations().without(gone)));
    }
  }

  private Truncations store(Truncations next) {
    return store(NAME, Truncations.FORMAT, next, /* useReserve= */ true);
  }

  /** A full disk must not prevent a start or a deletion. The next change stores everything. */
  private <T> T store(String name, Codec<T> format, T next, boolean useReserve) {
    try {
      long version = meta.read(name).map(MetaStore.Versioned::version).orElse(0L);
      ByteBuffer value = BufferSink.encode(format, next);
      if (useReserve) {
        meta.replaceFromReserve(name, value, version);
      } else {
        meta.replace(name, value, version);
      }
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot write {0}; restart the Kafka clients after the next restart of the broker: {1}",
          meta.place(name),
          e.getMessage());
    }
    return next;
  }
}
