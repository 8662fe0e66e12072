package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ParallelRequests;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.StoredParts;
import io.minikafka.log.segment.Part;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Checks that the bucket has every part of some remote segments, at its full size.
 *
 * <p>It compares each segment's footer with a listing. Counts and sizes alone prove nothing,
 * because a failed upload leaves parts of the same sizes under other keys. That costs two requests
 * per segment, so a later call lists all parts at once, and skips each complete segment whose
 * listing is unchanged.
 */
public final class PartCheck {
  private final Bucket bucket;
  private final Executor executor;
  private final int parallelism;

  /** A hash of the listing of each segment that the last call found complete. */
  private final Map<RemoteSegment, Long> complete = new ConcurrentHashMap<>();

  private int pages;

  /**
   * The offsets that cannot be read. A segment's ID is not enough as a key, because a topic and its
   * restored copy can have different parts under one ID.
   */
  public record Missing(Map<RemoteSegment, List<OffsetRange>> bySegment) {
    /** The ranges of one partition from its log start, ascending and merged. */
    public List<OffsetRange> in(List<RemoteSegment> segments, long start) {
      List<OffsetRange> ranges = new ArrayList<>();
      for (RemoteSegment segment : segments) {
        for (OffsetRange range : bySegment.getOrDefault(segment, List.of())) {
          if (range.to() > start) {
            append(ranges, Math.max(start, range.from()), range.to());
          }
        }
      }
      return ranges;
    }

    /** Whether a restore of the point would lack records. */
    boolean affects(PointIndex index) {
      return index.partitions().anyMatch(one -> !in(one.remote(), one.keptFrom()).isEmpty());
    }
  }

  public PartCheck(Bucket bucket, Executor executor, int parallelism) {
    this.bucket = bucket;
    this.executor = executor;
    this.parallelism = parallelism;
  }

  /** Fails if the bucket does not respond, which says nothing about the parts. */
  public Missing run(Collection<RemoteSegment> segments) throws IOException {
    List<RemoteSegment> unknown = changed(segments);
    Map<RemoteSegment, List<OffsetRange>> missing = new ConcurrentHashMap<>();
    ParallelRequests.run(
        executor,
        parallelism,
        unknown.size(),
        i -> {
          List<OffsetRange> ranges = check(unknown.get(i));
          if (!ranges.isEmpty()) {
            missing.put(unknown.get(i), ranges);
          }
        });
    return new Missing(missing);
  }

  /** The requests that the last listing of all parts took. */
  int listingPages() {
    return pages;
  }

  private List<RemoteSegment> changed(Collection<RemoteSegment> segments) throws IOException {
    complete.keySet().retainAll(new HashSet<>(segments));
    if (!complete.isEmpty()) {
      Map<UUID, Long> listed = new HashMap<>();
      complete.keySet().forEach(segment -> listed.put(segment.id(), 0L));
      pages =
          list(
              RemoteSegment.KEY_PREFIX,
              item ->
                  segmentId(item.key())
                      .ifPresent(id -> listed.computeIfPresent(id, (_, sum) -> sum + hash(item))));
      complete
          .entrySet()
          .removeIf(entry -> !entry.getValue().equals(listed.get(entry.getKey().id())));
    }
    return segments.stream().filter(segment -> !complete.containsKey(segment)).toList();
  }

  private List<OffsetRange> check(RemoteSegment segment) throws IOException {
    Optional<List<Part>> parts = StoredParts.read(bucket, segment);
    if (parts.isEmpty()) {
      return List.of(new OffsetRange(segment.baseOffset(), segment.nextOffset()));
    }
    Map<String, Bucket.Item> listed = new HashMap<>();
    list(RemoteSegment.KEY_PREFIX + segment.id() + "/", item -> listed.put(item.key(), item));
    List<OffsetRange> missing = new ArrayList<>();
    for (Part part : parts.get()) {
      Bucket.Item item = listed.get(RemoteSegment.key(segment.id(), part.range().part()));
      // The last part of each upload is longer, by a footer.
      if (item == null || item.size() < part.range().bytes()) {
        append(missing, part.firstOffset(), part.nextOffset());
      }
    }
    if (missing.isEmpty()) {
      complete.put(segment, listed.values().stream().mapToLong(PartCheck::hash).sum());
    }
    return List.copyOf(missing);
  }

  /** Returns the number of requests. */
  private int list(String prefix, Consumer<Bucket.Item> items) throws IOException {
    int requests = 0;
    String token = null;
    do {
      Bucket.Page page = bucket.list(prefix, false, token);
      page.objects().forEach(items);
      token = page.next();
      requests++;
    } while (token != null);
    return requests;
  }

  private static Optional<UUID> segmentId(String key) {
    int from = RemoteSegment.KEY_PREFIX.length();
    int slash = key.indexOf('/', from);
    return slash < 0 ? Optional.empty() : Prefix.id(key.substring(from, slash));
  }

  /** FNV-1a, seeded with the size. */
  private static long hash(Bucket.Item item) {
    long hash = item.size() << Byte.SIZE;
    for (int i = 0; i < item.key().length(); i++) {
      hash = (hash ^ item.key().charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }

  private static void append(List<OffsetRange> ranges, long from, long to) {
    boolean adjacent = !ranges.isEmpty() && ranges.getLast().to() == from;
    ranges.add(new OffsetRange(adjacent ? ranges.removeLast().from() : from, to));
  }
}
