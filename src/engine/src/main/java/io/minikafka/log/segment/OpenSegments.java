package io.minikafka.log.segment;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The sealed segments of a data directory that hold a descriptor and indexes; beyond the bounds the
 * least recently used let go of them. What a reader has leased stays open beyond the bound until
 * the reader is done. Any thread.
 */
public final class OpenSegments {
  private static final int SPARSE_BYTES = 16 << 10;

  private final int maxSegments;
  private final long maxIndexBytes;

  // Guarded by this. In order of use; the value is what the indexes took when they were counted.
  private final Map<SealedSegment, Integer> segments = new LinkedHashMap<>(16, 0.75f, true);
  private long indexBytes;

  public OpenSegments(int maxSegments, long maxIndexBytes) {
    this.maxSegments = maxSegments;
    this.maxIndexBytes = maxIndexBytes;
  }

  /** The segment was just used, or may be dropped from now on. */
  public void used(SealedSegment segment) {
    if (!segment.mayBeDropped()) {
      return;
    }
    List<SealedSegment> victims = List.of();
    synchronized (this) {
      int bytes = segment.memoryBytes();
      Integer before = segments.put(segment, bytes);
      indexBytes += bytes - (before == null ? 0 : before);
      if (segments.size() > maxSegments || indexBytes > maxIndexBytes) {
        victims = evict();
      }
    }
    victims.forEach(SealedSegment::drop);
  }

  public void forget(SealedSegment segment) {
    synchronized (this) {
      Integer bytes = segments.remove(segment);
      indexBytes -= bytes == null ? 0 : bytes;
    }
  }

  public synchronized int count() {
    return segments.size();
  }

  /** By the holder of the lock. The one used last stays, whatever its size. */
  private List<SealedSegment> evict() {
    // Shrink first: a reader of many partitions would otherwise reload an index for every fetch.
    for (Map.Entry<SealedSegment, Integer> cached : segments.entrySet()) {
      if (indexBytes <= maxIndexBytes) {
        break;
      }
      int bytes = cached.getKey().shrinkIndexesTo(SPARSE_BYTES);
      indexBytes += bytes - cached.setValue(bytes);
    }
    List<SealedSegment> victims = new ArrayList<>();
    Iterator<Map.Entry<SealedSegment, Integer>> eldest = segments.entrySet().iterator();
    while ((segments.size() > maxSegments || indexBytes > maxIndexBytes) && segments.size() > 1) {
      Map.Entry<SealedSegment, Integer> victim = eldest.next();
      victims.add(victim.getKey());
      indexBytes -= victim.getValue();
      eldest.remove();
    }
    return victims;
  }
}
