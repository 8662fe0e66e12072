package io.minikafka.directory;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.directory.RecentLosses.Removal;
import io.minikafka.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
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

  /** Under 200 KiB. Most of the disk's reserve must remain for deletions. */
  private static final int MAX_POSITIONS_IN_RESERVE = 2_000;

  private final MetaStore meta;
  private final LongSupplier nanoTime;
  private volatile RecentLosses losses;
  private volatile Listener listener = RecentLosses::positions;
  private volatile LeaderEpochs epochs;

  // Guarded by this.
  private Supplier<Removal> removals = () -> Removal.NONE;
  private final Set<String> failedWrites = new HashSet<>();

  /** Tracks the clients. Its methods run under this store's lock, and must not block. */
  public interface Listener {
    /** What to store with these losses, which clients may not see yet. */
    List<Position> positions(RecentLosses losses);

    /** Precedes the loss of a topic that takes over the consumers of the earlier IDs. */
    default void onTopicRestore(String name, UUID id, List<UUID> earlierIds) {}

    default void onLoss() {}

    default void beforeForgetting() {}

    /** Precedes each write without losses. Frees what has expired. */
    default void expire() {}
  }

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

  /**
   * Starts an epoch in partitions that lose records once {@code decision} is durable. The loss is
   * stored first, because a start completes a truncation after a crash.
   *
   * @throws IOException if either cannot be stored; no offset may then be reused
   */
  public synchronized void startWithLoss(Map<PartitionId, Reuse> reused, Decision decision)
      throws IOException {
    Truncations next = epochs.truncations().with(epochs.next(), reused);
    RecentLosses added = withLosses(next.highestEpoch(), reused);
    write(NAME, Truncations.FORMAT, next, /* useReserve= */ true);
    try {
      added = writeWithPositions(added, listener.positions(added));
      decision.store();
    } catch (IOException e) {
      setLosses(losses);
      var _ = store(epochs.truncations());
      throw e;
    }
    // First, so that no client is served in the new epoch without the checks.
    losses = added;
    epochs = epochs.with(next);
    listener.onLoss();
  }

  /** Like {@link #startWithLoss}, before a topic replaces those with the earlier IDs. */
  public synchronized void startWithTopicRestore(
      String name, UUID id, List<UUID> earlierIds, Map<PartitionId, Reuse> reused)
      throws IOException {
    listener.onTopicRestore(name, id, earlierIds);
    startWithLoss(reused, () -> {});
  }

  /** Runs under this store's lock. */
  public interface Decision {
    void store() throws IOException;
  }

  /**
   * Starts an epoch in partitions that may have lost nothing. That costs clients one validation.
   */
  public synchronized void startAfterCrash(Map<PartitionId, Reuse> reused) {
    epochs = epochs.with(store(epochs.truncations().with(epochs.next(), reused)));
  }

  /** Follows {@link #startAfterCrash} if there is evidence of a loss, before clients are served. */
  public synchronized void confirmLoss(Map<PartitionId, Reuse> reused) {
    setLosses(withLosses(epochs.truncations().highestEpoch(), reused));
    listener.onLoss();
  }

  /** Call it at the first start after a restore that may have lost records, before a log opens. */
  public synchronized void confirmRestore() {
    setLosses(losses.withRestore(epochs.current()));
  }

  private RecentLosses withLosses(int epoch, Map<PartitionId, Reuse> reused) {
    var now = OptionalLong.of(nanoTime.getAsLong());
    return losses
        .withRemoval(removals.get())
        .with(
            reused.entrySet().stream()
                .map(
                    one ->
                        new Loss(
                            one.getKey(), epoch, one.getValue().from, one.getValue().end, now)));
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

  public void setListener(Listener next) {
    listener = next;
  }

  public RecentLosses recentLosses() {
    return losses;
  }

  /** Also for a deleted topic, whose consumers continue if it is restored. */
  public Optional<Loss> recentLoss(PartitionId id) {
    return losses.of(id, epochs);
  }

  /** Whether these are still the recent losses. */
  public boolean hasOnly(RecentLosses expected) {
    RecentLosses now = losses;
    return !now.isEmpty() && now.equals(expected.withPositions(now.positions()));
  }

  /** Forgets the recent losses, unless there has been another. The listener can keep positions. */
  public synchronized void forgetLosses(RecentLosses expected) {
    if (hasOnly(expected)) {
      listener.beforeForgetting();
      losses = RecentLosses.NONE.withPositions(listener.positions(losses));
      var _ = storePositions(/* evenIfUnchanged= */ true);
    }
  }

  /** Forgets all truncations, losses and positions. Call it before there is a listener. */
  public synchronized void forgetAll() {
    forgetTopics(_ -> true);
    if (!losses.isSettled()) {
      setLosses(RecentLosses.NONE);
    }
  }

  /** Returns false unless the losses, and all positions that prevent a skip, are now durable. */
  public synchronized boolean storePositions() {
    return storePositions(failedWrites.contains(RecentLosses.NAME));
  }

  private boolean storePositions(boolean evenIfUnchanged) {
    if (losses.isEmpty()) {
      listener.expire();
    }
    if (failedWrites.contains(NAME)) {
      var _ = store(epochs.truncations());
    }
    List<Position> all = listener.positions(losses);
    if (evenIfUnchanged || !losses.positions().equals(all)) {
      try {
        losses = writeWithPositions(losses, all);
      } catch (IOException e) {
        onFailedWrite(RecentLosses.NAME, e);
      }
    }
    return failedWrites.isEmpty();
  }

  /** Omits the valid positions if the disk is full. Returns what it has stored. */
  private RecentLosses writeWithPositions(RecentLosses base, List<Position> all)
      throws IOException {
    RecentLosses next = base.withPositions(all);
    try {
      write(RecentLosses.NAME, RecentLosses.FORMAT, next, /* useReserve= */ false);
    } catch (DiskFullException e) {
      next = base.withPositions(next.positionsThatPreventSkips());
      boolean useReserve = next.positions().size() <= MAX_POSITIONS_IN_RESERVE;
      write(RecentLosses.NAME, RecentLosses.FORMAT, next, useReserve);
    }
    return next;
  }

  private void setLosses(RecentLosses next) {
    losses = store(RecentLosses.NAME, RecentLosses.FORMAT, next);
  }

  public synchronized void forgetTopics(Predicate<UUID> deleted) {
    Predicate<PartitionId> gone = id -> deleted.test(id.topicId());
    if (epochs.truncations().partitions().keySet().stream().anyMatch(gone)) {

      epochs = epochs.with(store(epochs.truncations().without(gone)));
    }
  }

  private Truncations store(Truncations next) {
    return store(NAME, Truncations.FORMAT, next);
  }

  /** A full disk must not prevent a start or a deletion. The next change stores everything. */
  private <T> T store(String name, Codec<T> format, T next) {
    try {
      write(name, format, next, /* useReserve= */ true);
    } catch (IOException e) {
      onFailedWrite(name, e);
    }
    return next;
  }

  private <T> void write(String name, Codec<T> format, T next, boolean useReserve)
      throws IOException {
    long version = meta.read(name).map(MetaStore.Versioned::version).orElse(0L);
    ByteBuffer value = BufferSink.encode(format, next);
    if (useReserve) {
      meta.replaceFromReserve(name, value, version);
    } else {
      meta.replace(name, value, version);
    }
    failedWrites.remove(name);
  }

  private void onFailedWrite(String name, IOException failure) {
    if (failedWrites.add(name)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot write {0}, so Kafka consumers that must reset wait; restart the Kafka clients if the broker restarts first: {1}",
          meta.place(name),
          failure.getMessage());
    }
  }
}
