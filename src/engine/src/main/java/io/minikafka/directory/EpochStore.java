package io.minikafka.directory;

import io.minikafka.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The current {@link LeaderEpochs} of a data directory. Whatever makes a log lose visible records
 * must start an epoch here, before a client can see the next record. Any thread; changes block.
 */
public final class EpochStore {
  public static final String NAME = "truncations";

  private final StoredValue<Truncations> file;
  private volatile LeaderEpochs epochs;

  /**
   * Offsets of a partition that may not hold what clients have read.
   *
   * @param from the first of them
   * @param logEpoch the first log epoch of the new records; 0 exempts native consumers
   */
  public record Loss(long from, int logEpoch) {}

  /** {@code stored} is the value of {@link #NAME}. */
  public EpochStore(MetaStore meta, LeaderEpochs restores, Optional<ByteBuffer> stored)
      throws IOException {
    this.file = new StoredValue<>(meta, NAME, Truncations.FORMAT);
    this.epochs = restores.with(file.decode(stored).orElse(Truncations.NONE));
  }

  public LeaderEpochs epochs() {
    return epochs;
  }

  /**
   * Starts an epoch in partitions that lose records once {@code decision} is durable. The epoch is
   * stored first, because a start completes a truncation after a crash.
   *
   * @throws IOException if either cannot be stored; the logs must then stay as they are
   */
  public synchronized void startWithLoss(Map<PartitionId, Loss> losses, Decision decision)
      throws IOException {
    Truncations next = epochs.truncations().with(epochs.next(), losses);
    file.write(next);
    try {
      decision.store();
    } catch (IOException e) {
      var _ = file.writeOrWarn(epochs.truncations());
      throw e;
    }
    epochs = epochs.with(next);
  }

  /** Runs under this store's lock. */
  public interface Decision {
    void store() throws IOException;
  }

  /**
   * Starts an epoch in partitions that may have lost nothing. That costs clients one validation.
   */
  public synchronized void startAfterCrash(Map<PartitionId, Loss> losses) {
    epochs = epochs.with(file.writeOrWarn(epochs.truncations().with(epochs.next(), losses)));
  }

  public synchronized void forgetTopics(Predicate<UUID> deleted) {
    Predicate<PartitionId> gone = id -> deleted.test(id.topicId());
    if (epochs.truncations().partitions().keySet().stream().anyMatch(gone)) {

      epochs = epochs.with(file.writeOrWarn(epochs.truncations().without(gone)));
    }
  }
}
