package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A consumer's partitions and their positions. Partitions that are being revoked stay assigned,
 * with their positions, but are no longer fetched. Used only by the polling thread.
 */
final class Assignment {
  private final Fetcher fetcher;
  private final Map<TopicPartition, AssignedPartition> assigned = new LinkedHashMap<>();
  private final Set<TopicPartition> stopped = new LinkedHashSet<>();

  Assignment(Fetcher fetcher) {
    this.fetcher = fetcher;
  }

  /** Replaces a manual assignment. Partitions that stay keep their positions. */
  void replace(Collection<TopicPartition> partitions) {
    assigned.keySet().retainAll(partitions);
    boolean added = false;
    for (TopicPartition partition : partitions) {
      added |= assigned.putIfAbsent(partition, new AssignedPartition(partition)) == null;
    }
    tellFetcher(added);
  }

  void add(Collection<AssignedPartition> partitions) {
    partitions.forEach(state -> assigned.put(state.partition(), state));
    tellFetcher(!partitions.isEmpty());
  }

  /** Stops fetching these partitions, and discards their buffered records. */
  void stop(Collection<TopicPartition> partitions) {
    stopped.addAll(partitions);
    tellFetcher(false);
  }

  void remove(Collection<TopicPartition> partitions) {
    assigned.keySet().removeAll(Set.copyOf(partitions));
    stopped.removeAll(Set.copyOf(partitions));
    tellFetcher(false);
  }

  private void tellFetcher(boolean added) {
    List<AssignedPartition> read =
        assigned.values().stream().filter(state -> !stopped.contains(state.partition())).toList();
    fetcher.assign(read, added);
  }

  Set<TopicPartition> partitions() {
    return Set.copyOf(assigned.keySet());
  }

  Collection<AssignedPartition> states() {
    return List.copyOf(assigned.values());
  }

  boolean isEmpty() {
    return assigned.isEmpty();
  }

  /**
   * @throws IllegalArgumentException if the partition is not assigned
   */
  AssignedPartition state(TopicPartition partition) {
    AssignedPartition state = assigned.get(partition);
    if (state == null) {
      throw new IllegalArgumentException(partition + " is not assigned");
    }
    return state;
  }

  void seek(Collection<TopicPartition> partitions, StartPoint point) {
    for (AssignedPartition state : partitions.stream().map(this::state).toList()) {
      state.seek(point);
    }
    fetcher.abandonFetch();
  }

  void setPaused(Collection<TopicPartition> partitions, boolean paused) {
    for (AssignedPartition state : partitions.stream().map(this::state).toList()) {
      if (state.isPaused() && !paused) {
        fetcher.resumed(state);
      }
      state.setPaused(paused);
    }
  }

  Set<TopicPartition> paused() {
    return Set.copyOf(
        assigned.values().stream()
            .filter(AssignedPartition::isPaused)
            .map(AssignedPartition::partition)
            .toList());
  }
}
