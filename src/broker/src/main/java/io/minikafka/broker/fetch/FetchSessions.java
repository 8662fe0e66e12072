package io.minikafka.broker.fetch;

import io.minikafka.partition.Partition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks which fetch sessions include each partition. Thread-safe. */
final class FetchSessions {
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Partition, List<FetchSession.Entry>> byPartition = new ConcurrentHashMap<>();

  int nextId() {
    return lastId.updateAndGet(id -> id % Integer.MAX_VALUE + 1);
  }

  void register(Partition partition, FetchSession.Entry entry) {
    byPartition.compute(
        partition,
        (_, entries) -> {
          List<FetchSession.Entry> grown = entries == null ? new CopyOnWriteArrayList<>() : entries;
          grown.add(entry);
          return grown;
        });
  }

  void unregister(Partition partition, FetchSession.Entry entry) {
    byPartition.computeIfPresent(
        partition,
        (_, entries) -> {
          entries.remove(entry);
          return entries.isEmpty() ? null : entries;
        });
  }

  List<FetchSession.Entry> of(Partition partition) {
    return byPartition.getOrDefault(partition, List.of());
  }
}
