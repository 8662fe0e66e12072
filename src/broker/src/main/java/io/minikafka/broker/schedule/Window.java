package io.minikafka.broker.schedule;

import io.minikafka.broker.records.scan.RawRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The earliest waiting jobs of a schedule, in limited memory. One thread.
 *
 * <p>The window has every waiting job before its <em>horizon</em>, among the records that it was
 * given. When it overflows, it evicts its latest job and lowers the horizon to that job. Later jobs
 * are only in the log.
 *
 * <p>A <em>refill</em> raises the horizon. The caller gives the window the same records again, and
 * it collects the earliest jobs from the horizon on in its free space. These are only
 * <em>candidates</em> until the refill ends, because a record that it has not reached may cancel
 * them. A refill leaves the jobs before the horizon alone, so they can be delivered meanwhile.
 */
public final class Window {
  /** The heap for one job: its three objects, and its entries in the two maps. */
  public static final int JOB_BYTES = 160;

  /** What an empty window needs. */
  static final int MIN_JOBS = 32;

  private final NavigableMap<Position, Job> byPosition = new TreeMap<>();
  private final KeyHasher hasher = new KeyHasher();
  private Map<KeyHasher.Key, Job> byKey = new HashMap<>();
  private Position horizon = Position.END;

  /** The candidates are between the horizon and this position. Without a refill, they are equal. */
  private Position refillHorizon = Position.END;

  private int capacity = 1;
  private int candidates;

  /** The most jobs that {@link #byKey} has had. */
  private int peakSize;

  /**
   * @param bytes the size of the job's copy
   */
  public record Job(Position position, KeyHasher.Key key, int bytes) {}

  public void setCapacity(int jobs) {
    capacity = jobs;
    evict();
    if (size() < peakSize / 3) {
      // A hash map keeps its table.
      byKey = new HashMap<>(byKey);
      peakSize = size();
    }
  }

  int size() {
    return byPosition.size();
  }

  /** The capacity that lets its jobs double, or any capacity once it has overflowed. */
  int need() {
    return hasAll() ? Math.clamp(2L * size() + MIN_JOBS, 0, Integer.MAX_VALUE) : Integer.MAX_VALUE;
  }

  WaitingCount count() {
    return new WaitingCount(size() - candidates, hasAll());
  }

  private boolean hasAll() {
    return horizon.equals(Position.END);
  }

  /** The job or candidate with this key. */
  Optional<Position> find(ByteBuffer key) {
    return Optional.ofNullable(byKey.get(hasher.hash(key))).map(Job::position);
  }

  /**
   * Applies the next record of the log, which replaces or cancels any job with its key.
   *
   * @param waits whether the record is a job that is not finished
   */
  public void apply(long offset, RawRecord record, boolean waits) {
    var position = new Position(record.timestamp(), offset);
    update(position, record, waits && position.isBefore(horizon));
  }

  /** Whether {@link #apply} would add a waiting job at this position. */
  public boolean admits(Position position) {
    return position.isBefore(horizon);
  }

  public boolean isEmpty() {
    return byPosition.isEmpty();
  }

  /** Like {@link #apply}, for the next record of a refill. */
  void reapply(long offset, RawRecord record, boolean waits) {
    var position = new Position(record.timestamp(), offset);
    boolean isCandidate = !position.isBefore(horizon) && position.isBefore(refillHorizon);
    update(position, record, waits && isCandidate);
  }

  private void update(Position position, RawRecord record, boolean adds) {
    ByteBuffer keyBytes = record.key();
    if (keyBytes == null) {
      // Only an import can append such a record.
      return;
    }
    KeyHasher.Key key = hasher.hash(keyBytes);
    Job other = byKey.get(key);
    if (other != null) {
      if (other.position.offset() >= position.offset()) {
        // A refill has found this job again, or one that it replaced.
        return;
      }
      remove(other);
    }
    if (adds) {
      var job = new Job(position, key, Math.toIntExact(record.entryBytes()));
      byPosition.put(position, job);
      byKey.put(key, job);
      candidates += admits(position) ? 0 : 1;
      peakSize = Math.max(peakSize, size());
      evict();
    }
  }

  private void evict() {
    while (byPosition.size() > capacity) {
      Job latest = byPosition.lastEntry().getValue();
      remove(latest);
      refillHorizon = latest.position;
      horizon = Position.min(horizon, refillHorizon);
    }
  }

  public void remove(Job job) {
    if (byPosition.remove(job.position) != null && !admits(job.position)) {
      candidates--;
    }
    byKey.remove(job.key, job);
  }

  /** The first jobs before a position, within the limits. The first job may have any size. */
  public List<Job> firstJobs(Position before, int maxJobs, int maxBytes) {
    List<Job> jobs = new ArrayList<>();
    long bytes = 0;
    for (Job job : byPosition.headMap(Position.min(before, horizon)).values()) {
      bytes += job.bytes;
      if (jobs.size() == maxJobs || (bytes > maxBytes && !jobs.isEmpty())) {
        break;
      }
      jobs.add(job);
    }
    return jobs;
  }

  /** No job waits before this position, which is {@link Position#END} if none waits at all. */
  public Position first() {
    return byPosition.isEmpty() ? horizon : Position.min(horizon, byPosition.firstKey());
  }

  /** Whether the window has no job before its horizon, although jobs may wait in the log. */
  public boolean needsRefill() {
    return first().equals(horizon) && horizon.isBefore(Position.END);
  }

  /**
   * Begins a refill if none runs, jobs may wait in the log, and half of the window is free. One
   * half then has to last while the log is read, and the other half takes the candidates.
   */
  boolean tryBeginRefill() {
    if (isRefilling() || hasAll() || byPosition.size() > capacity / 2) {
      return false;
    }
    refillHorizon = Position.END;
    return true;
  }

  /** A refill ends by itself if earlier jobs leave no space for a candidate. */
  boolean isRefilling() {
    return horizon.isBefore(refillHorizon);
  }

  /** Call when the refill has reached the last record that was applied. */
  void endRefill() {
    horizon = refillHorizon;
    candidates = 0;
  }

  public void clear() {
    byPosition.clear();
    byKey.clear();
    candidates = 0;
    horizon = Position.END;
    refillHorizon = Position.END;
  }
}
