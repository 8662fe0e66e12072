package io.minikafka.broker.jobid;

import static java.util.Comparator.comparingInt;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for an hour where the record of an ID should be, by the hash of the ID and its topic.
 * Thread-safe.
 *
 * <p>All topics share one set of arrays, which is allocated with the first ID. An entry is an index
 * into them, and is in two linked lists: that of its bucket, and that of its topic, from the oldest
 * to the newest. When no entry is free, the topic with the most forgets its oldest.
 */
final class Hints {
  /** Two longs and four ints, and half a bucket. */
  static final int ENTRY_BYTES = 34;

  /** The entry 0 is not used, so that new arrays need no filling. */
  private static final int NONE = 0;

  private static final long WINDOW_SECONDS = MILLISECONDS.toSeconds(JobIds.WINDOW_MS);

  /** Finding the largest topic visits all topics, so it frees one of so many entries at once. */
  private static final int FREED_PARTS = 1_000;

  private final int capacity;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private final Map<UUID, TopicEntries> topics = new HashMap<>();

  private long[] hashes = {};
  private long[] offsets = {};
  private int[] partitions = {};
  private int[] sentSeconds = {};
  private int[] nextInBucket = {};

  /** Also links the free entries. */
  private int[] nextInTopic = {};

  private int[] buckets = {};
  private int firstFree = NONE;
  private long forgotten;
  private volatile long memoryBytes;

  record Hint(long hash, int partition, long offset) {}

  private static final class TopicEntries {
    int oldest = NONE;
    int newest = NONE;
    int size;

    /** When the topic last forgot an ID early, and that ID's age then, in seconds. */
    long forgotAt = Integer.MIN_VALUE;

    int forgottenAge;
  }

  Hints(long memoryBytes, LongSupplier nanoTime) {
    this.capacity = Math.clamp(memoryBytes / ENTRY_BYTES, 1, 1 << 30);
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /** Returns the newest hint with this hash, unless it is an hour old. */
  synchronized @Nullable Hint find(long hash) {
    int found = NONE;
    int first = buckets.length == 0 ? NONE : buckets[bucket(hash)];
    for (int entry = first; entry != NONE; entry = nextInBucket[entry]) {
      if (hashes[entry] == hash && (found == NONE || sentSeconds[entry] > sentSeconds[found])) {
        found = entry;
      }
    }
    return found == NONE || now() - sentSeconds[found] >= WINDOW_SECONDS
        ? null
        : new Hint(hash, partitions[found], offsets[found]);
  }

  /** Adds the hints of jobs that have just been stored. */
  synchronized void addNewest(UUID topic, List<Hint> stored) {
    TopicEntries list = topics.computeIfAbsent(topic, _ -> new TopicEntries());
    int now = now();
    for (Hint hint : stored) {
      int entry = insert(hint, now);
      nextInTopic[entry] = NONE;
      if (list.size++ == 0) {
        list.oldest = entry;
      } else {
        nextInTopic[list.newest] = entry;
      }
      list.newest = entry;
    }
  }

  /**
   * Adds a hint that is older than the others of its topic. Returns false if the topic has had to
   * forget IDs, so that still older ones are not worth adding.
   */
  synchronized boolean addOldest(UUID topic, Hint hint, long ageMs) {
    TopicEntries list = topics.computeIfAbsent(topic, _ -> new TopicEntries());
    int now = now();
    int entry = insert(hint, now - (int) MILLISECONDS.toSeconds(ageMs));
    nextInTopic[entry] = list.oldest;
    list.oldest = entry;
    if (list.size++ == 0) {
      list.newest = entry;
    }
    return !hasForgotten(list, now);
  }

  synchronized void removeTopics(Predicate<UUID> isDeleted) {
    for (UUID topic : topics.keySet().stream().filter(isDeleted).toList()) {
      TopicEntries list = Objects.requireNonNull(topics.remove(topic));
      while (list.size > 0) {
        removeOldest(list);
      }
    }
  }

  private int insert(Hint hint, int sent) {
    allocate();
    if (firstFree == NONE) {
      freeEntries();
    }
    int entry = firstFree;
    firstFree = nextInTopic[entry];
    hashes[entry] = hint.hash;
    partitions[entry] = hint.partition;
    offsets[entry] = hint.offset;
    sentSeconds[entry] = sent;
    int bucket = bucket(hint.hash);
    nextInBucket[entry] = buckets[bucket];
    buckets[bucket] = entry;
    return entry;
  }

  private void allocate() {
    if (buckets.length > 0) {
      return;
    }
    hashes = new long[capacity + 1];
    offsets = new long[capacity + 1];
    partitions = new int[capacity + 1];
    sentSeconds = new int[capacity + 1];
    nextInBucket = new int[capacity + 1];
    nextInTopic = new int[capacity + 1];
    buckets = new int[Math.ceilDiv(capacity, 2)];
    for (int entry = capacity; entry > NONE; entry--) {
      nextInTopic[entry] = firstFree;
      firstFree = entry;
    }
    memoryBytes = (long) capacity * ENTRY_BYTES;
  }

  private void freeEntries() {
    int now = now();
    int most = Math.ceilDiv(capacity, FREED_PARTS);
    int freed = 0;
    for (TopicEntries list : topics.values()) {
      while (freed < most && list.size > 0 && now - sentSeconds[list.oldest] >= WINDOW_SECONDS) {
        removeOldest(list);
        freed++;
      }
    }
    if (freed > 0) {
      return;
    }
    TopicEntries largest = Collections.max(topics.values(), comparingInt(list -> list.size));
    largest.forgotAt = now;
    largest.forgottenAge = now - sentSeconds[largest.oldest];
    for (; freed < most && largest.size > 0; freed++) {
      removeOldest(largest);
    }
    forgotten += freed;
  }

  private void removeOldest(TopicEntries list) {
    int entry = list.oldest;
    list.oldest = nextInTopic[entry];
    list.size--;
    int bucket = bucket(hashes[entry]);
    if (buckets[bucket] == entry) {
      buckets[bucket] = nextInBucket[entry];
    } else {
      int before = buckets[bucket];
      while (nextInBucket[before] != entry) {
        before = nextInBucket[before];
      }
      nextInBucket[before] = nextInBucket[entry];
    }
    nextInTopic[entry] = firstFree;
    firstFree = entry;
  }

  private int bucket(long hash) {
    return (int) Math.unsignedMultiplyHigh(hash, buckets.length);
  }

  /** Monotonic, so that a wall clock that is set back does not prolong an ID. */
  private int now() {
    return (int) NANOSECONDS.toSeconds(nanoTime.getAsLong() - startNanos);
  }

  private static boolean hasForgotten(TopicEntries list, int now) {
    return now - list.forgotAt < WINDOW_SECONDS;
  }

  /** For each topic that has forgotten IDs early within the last hour, the age of the last one. */
  synchronized Map<UUID, Duration> forgottenAges() {
    Map<UUID, Duration> ages = new HashMap<>();
    topics.forEach((topic, list) -> {
      if (hasForgotten(list, now())) {
        ages.put(topic, Duration.ofSeconds(list.forgottenAge));
      }
    });
    return ages;
  }

  synchronized long forgotten() {
    return forgotten;
  }

  long memoryBytes() {
    return memoryBytes;
  }
}
