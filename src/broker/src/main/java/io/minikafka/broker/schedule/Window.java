package io.minikafka.broker.schedule;

import io.minikafka.broker.records.RawRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The earliest waiting jobs of a schedule, in limited memory. One thread.
 *
 * <p>The window has every waiting job before its <em>horizon</em>, among the records that it was
 * given. When it overflows, it evicts its latest job and lowers the horizon to that job. Later jobs
 * are only in the log, so the caller must {@link #clear} the window and read the log again once the
 * window is empty.
 */
final class Window {
  /** The heap for one job: its three objects, and its entries in the two maps. */
  static final int JOB_BYTES = 160;

  private final NavigableMap<Position, Job> byPosition = new TreeMap<>();
  private final MessageDigest sha256;
  private Map<Key, Job> byKey = new HashMap<>();
  private Position horizon = Position.END;
  private int capacity = 1;

  /**
   * @param bytes the size of the job's copy
   */
  record Job(Position position, Key key, int bytes) {}

  /** The first 128 bits of a key's SHA-256, which compaction also treats as the key. */
  record Key(long high, long low) {}

  Window() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  void setCapacity(int jobs) {
    boolean shrinks = jobs < capacity;
    capacity = jobs;
    evict();
    if (shrinks) {
      // A hash map keeps its table.
      byKey = new HashMap<>(byKey);
    }
  }

  /**
   * Applies the next record of the log, which replaces or cancels any job with its key.
   *
   * @param waits whether the record is a job that is not finished
   */
  void apply(long offset, RawRecord record, boolean waits) {
    ByteBuffer keyBytes = record.key();
    if (keyBytes == null) {
      // Only an import can append such a record.
      return;
    }
    sha256.update(keyBytes.duplicate());
    ByteBuffer digest = ByteBuffer.wrap(sha256.digest());
    var key = new Key(digest.getLong(), digest.getLong());
    Job replaced = byKey.get(key);
    if (replaced != null) {
      remove(replaced);
    }
    var position = new Position(record.timestamp(), offset);
    if (waits && position.isBefore(horizon)) {
      var job = new Job(position, key, Math.toIntExact(record.entryBytes()));
      byPosition.put(position, job);
      byKey.put(key, job);
      evict();
    }
  }

  private void evict() {
    while (byPosition.size() > capacity) {
      Job latest = byPosition.lastEntry().getValue();
      remove(latest);
      horizon = latest.position;
    }
  }

  void remove(Job job) {
    byPosition.remove(job.position);
    byKey.remove(job.key, job);
  }

  /** The first jobs before a position, within the limits. The first job may have any size. */
  List<Job> firstJobs(Position before, int maxJobs, int maxBytes) {
    List<Job> jobs = new ArrayList<>();
    long bytes = 0;
    for (Job job : byPosition.headMap(before).values()) {
      bytes += job.bytes;
      if (jobs.size() == maxJobs || (bytes > maxBytes && !jobs.isEmpty())) {
        break;
      }
      jobs.add(job);
    }
    return jobs;
  }

  /** No job waits before this position, which is {@link Position#END} if none waits at all. */
  Position first() {
    return byPosition.isEmpty() ? horizon : byPosition.firstKey();
  }

  /** Whether the window is empty although jobs may wait in the log. */
  boolean needsRefill() {
    return byPosition.isEmpty() && horizon.isBefore(Position.END);
  }

  void clear() {
    byPosition.clear();
    byKey.clear();
    horizon = Position.END;
  }
}
