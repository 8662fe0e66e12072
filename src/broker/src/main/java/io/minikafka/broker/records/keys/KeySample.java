package io.minikafka.broker.records.keys;

import io.minikafka.serde.ClientHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Infers the hash that a topic's producers use from the partitions of its newest keys. Clients have
 * different defaults and do not tell the broker. One thread at a time.
 *
 * <p>A hash fits if no other matches more keys, and if it has placed most of them. Any hash matches
 * one key in n partitions by chance, so it must match over three quarters with two partitions, and
 * just over half with many.
 */
public final class KeySample {
  /** The number of partitions that a caller should read. */
  static final int PARTITIONS = 8;

  /** The number of offsets that a caller should read at the end of each. */
  static final int OFFSETS = 32;

  private final int partitionCount;

  /** For each key, the hashes that map it to the partition in which it was found. */
  private final List<Set<ClientHash>> matches = new ArrayList<>();

  KeySample(int partitionCount) {
    this.partitionCount = partitionCount;
  }

  void add(byte[] key, int partition) {
    Set<ClientHash> matching = EnumSet.allOf(ClientHash.class);
    matching.removeIf(hash -> hash.partition(key, partitionCount) != partition);
    matches.add(matching);
  }

  public int size() {
    return matches.size();
  }

  /** The number of keys that this hash would put into another partition. */
  public int misses(ClientHash hash) {
    return (int) matches.stream().filter(matching -> !matching.contains(hash)).count();
  }

  /** The hashes that fit equally well, the most common first. */
  public List<ClientHash> fitting() {
    int fewest = Arrays.stream(ClientHash.values()).mapToInt(this::misses).min().orElseThrow();
    double missesByChance = size() * (1 - 1.0 / partitionCount);
    return fewest < missesByChance / 2
        ? Arrays.stream(ClientHash.values()).filter(hash -> misses(hash) == fewest).toList()
        : List.of();
  }

  /** Returns the caller's default, unless another hash fits and the default does not. */
  public ClientHash hashOr(ClientHash fallback) {
    List<ClientHash> fitting = fitting();
    return fitting.isEmpty() || fitting.contains(fallback) ? fallback : fitting.getFirst();
  }
}
