package io.minikafka.log.recoverypoint;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The IDs that a history needs, and which of them a listing has shown. It takes 8 bytes for each,
 * because a week of points can name 100,000 objects. A collision of two hashes only keeps an unused
 * object.
 */
final class NeededObjects {
  private long[] hashes = {};
  private final BitSet listed = new BitSet();
  private long bytes;

  /** Call before the listing. */
  void addAll(Map<UUID, Integer> sizes) {
    List<Map.Entry<UUID, Integer>> added =
        sizes.entrySet().stream().filter(one -> find(one.getKey()) < 0).toList();
    int at = hashes.length;
    hashes = Arrays.copyOf(hashes, at + added.size());
    for (Map.Entry<UUID, Integer> one : added) {
      hashes[at++] = hash(one.getKey());
      bytes += one.getValue();
    }
    Arrays.sort(hashes);
    listed.clear();
  }

  /** Returns whether the object is needed. */
  boolean onListed(UUID id) {
    int at = find(id);
    if (at >= 0) {
      listed.set(at);
    }
    return at >= 0;
  }

  boolean isMissing(UUID id) {
    int at = find(id);
    return at >= 0 && !listed.get(at);
  }

  boolean isComplete() {
    return listed.cardinality() == hashes.length;
  }

  long bytes() {
    return bytes;
  }

  private int find(UUID id) {
    return Arrays.binarySearch(hashes, hash(id));
  }

  private static long hash(UUID id) {
    return id.getMostSignificantBits() * 0x9e3779b97f4a7c15L + id.getLeastSignificantBits();
  }
}
