package io.minikafka.broker.records.keys;

import io.minikafka.record.KeyHash;
import io.minikafka.serde.ClientHash;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Infers a hash from the partitions of some distinct keys. One thread at a time.
 *
 * <p>A hash fits if no other matches more keys, and if it has placed most of them. Any hash matches
 * one key in n partitions by chance, so it must match over three quarters with two partitions, and
 * just over half with many.
 */
public final class KeySample {
  private final int partitionCount;

  /** For each key, the hashes that map it to the partition in which it was found. */
  private final Map<Found, Set<ClientHash>> matches = new HashMap<>();

  /** Holds a checksum, because a key can have megabytes. */
  private record Found(int key, int partition) {}

  KeySample(int partitionCount) {
    this.partitionCount = partitionCount;
  }

  void add(byte[] key, int partition) {
    Set<ClientHash> matching = EnumSet.allOf(ClientHash.class);
    matching.removeIf(hash -> hash.partition(key, partitionCount) != partition);
    matches.put(new Found(KeyHash.fnv1a(key), partition), matching);
  }

  /** Whether the key was found in the partition that this hash gives it. */
  boolean has(byte[] key, ClientHash hash) {
    return matches.containsKey(new Found(KeyHash.fnv1a(key), hash.partition(key, partitionCount)));
  }

  KeySample without(KeySample other) {
    var rest = new KeySample(partitionCount);
    rest.matches.putAll(matches);
    rest.matches.keySet().removeAll(other.matches.keySet());
    return rest;
  }

  public int size() {
    return matches.size();
  }

  /** The number of keys that this hash would put into another partition. */
  public int misses(ClientHash hash) {
    return (int) matches.values().stream().filter(matching -> !matching.contains(hash)).count();
  }

  /** The hashes that fit equally well, the most common first. */
  public List<ClientHash> fitting() {
    int fewest = Arrays.stream(ClientHash.values()).mapToInt(this::misses).min().orElseThrow();
    double missesByChance = size() * (1 - 1.0 / partitionCount);
    return fewest < missesByChance / 2
        ? Arrays.stream(ClientHash.values()).filter(hash -> misses(hash) == fewest).toList()
        : List.of();
  }
}
