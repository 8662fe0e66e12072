package io.minikafka.coordinator;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.TopicsView;
import io.minikafka.partition.Partition;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The services that the coordinator uses.
 *
 * @param wallClock supplies the timestamps that are persisted
 * @param expiryClock expires offsets and transactional IDs; it follows a wall-clock jump only after
 *     a delay
 * @param worker runs the state machines, and may block; one thread is enough
 */
public record Dependencies(
    InstantSource wallClock,
    InstantSource expiryClock,
    Timers timers,
    Executor worker,
    Topics topics,
    EngineObserver observer) {

  /** The coordinator's access to topics. Thread-safe. */
  public interface Topics {
    /** Returns the current topics. */
    TopicsView view();

    /** Returns the {@link FormatVersion} that the offsets log may use. It never falls. */
    default int formatVersion() {
      return FormatVersion.LATEST;
    }

    /** Returns the partition if groups can consume it. */
    Optional<Partition> partition(PartitionId id);

    /** Returns all partitions that groups can consume. */
    List<Partition> partitions();

    /**
     * Returns the offsets log, creating it if necessary. If the log is unavailable, the future
     * fails with a message for the operator.
     */
    CompletableFuture<Partition> offsetsLog();
  }

  /** Returns the log start offset; empty if the partition is unknown or offline. */
  OptionalLong logStart(PartitionId id) {
    return topics
        .partition(id)
        .map(Partition::snapshot)
        .filter(now -> !now.isOffline())
        .map(now -> OptionalLong.of(now.start()))
        .orElseGet(OptionalLong::empty);
  }

  /** Returns the high watermark; empty if the partition is unknown or offline. */
  OptionalLong highWatermark(PartitionId id) {
    return topics
        .partition(id)
        .filter(partition -> !partition.snapshot().isOffline())
        .map(partition -> OptionalLong.of(partition.highWatermark()))
        .orElseGet(OptionalLong::empty);
  }
}
