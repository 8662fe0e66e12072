package io.minikafka.transaction;

import io.minikafka.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The consumer offsets that a transaction will commit for one group. */
public record PendingOffsets(String group, List<PartitionOffset> offsets) {
  public PendingOffsets {
    offsets = List.copyOf(offsets);
  }

  PendingOffsets with(List<PartitionOffset> newer) {
    Map<PartitionId, PartitionOffset> merged = new LinkedHashMap<>();
    Stream.concat(offsets.stream(), newer.stream())
        .forEach(one -> merged.put(one.partition(), one));
    return new PendingOffsets(group, List.copyOf(merged.values()));
  }

  PendingOffsets without(Set<PartitionId> partitions) {
    return new PendingOffsets(
        group, offsets.stream().filter(one -> !partitions.contains(one.partition())).toList());
  }

  Stream<PartitionId> partitions() {
    return offsets.stream().map(PartitionOffset::partition);
  }
}
