package io.minikafka.log.recoverypoint.restore;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ParallelRequests;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.partition.admin.PointSummary;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/** Lists the recovery points of a prefix for an operator. */
public final class PointListing {
  /** Each index is on the heap while it is read. */
  private static final int PARALLEL_READS = 3;

  private PointListing() {}

  /**
   * @param topic unless empty, only the points with a topic of this name are listed
   */
  public static List<PointSummary> list(Bucket bucket, Executor executor, String topic)
      throws IOException {
    StoredPoints stored = new StoredPoints(bucket, executor);
    List<HistoryEntry> entries = stored.history().entries();
    if (entries.isEmpty()) {
      throw new IOException(
          bucket + " has no recovery point; check the bucket, prefix and endpoint");
    }
    if (topic.isEmpty()) {
      return entries.stream().map(entry -> summary(entry, List.of())).toList();
    }
    Map<Integer, PointSummary> found = new ConcurrentSkipListMap<>();
    ParallelRequests.run(
        executor,
        PARALLEL_READS,
        entries.size(),
        i -> withTopic(stored, entries.get(i), topic).ifPresent(point -> found.put(i, point)));
    return List.copyOf(found.values());
  }

  private static Optional<PointSummary> withTopic(
      StoredPoints stored, HistoryEntry entry, String name) throws IOException {
    try {
      return stored.index(entry).topics().stream()
          .filter(topic -> topic.name().equals(name))
          .findFirst()
          .map(topic -> summary(entry, topic.partitions()));
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return Optional.of(summary(entry.lackingObjects(true), List.of()));
      }
      throw e;
    }
  }

  private static PointSummary summary(HistoryEntry entry, List<PointIndex.Partition> partitions) {
    return new PointSummary(
        Instant.ofEpochMilli(entry.timeMs()),
        entry.problems(),
        entry.lacksObjects(),
        entry.events().stream().map(PointListing::event).toList(),
        partitions.stream().mapToLong(one -> one.end() - one.keptFrom()).sum(),
        partitions.stream().mapToLong(one -> one.keptFrom() - one.start()).sum());
  }

  private static PointSummary.Event event(HistoryEntry.Event event) {
    return new PointSummary.Event(
        event.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'), event.topic());
  }
}
