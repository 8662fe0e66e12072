package io.minikafka;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies the copies of a cluster's data on its storage nodes. A read uses the cache or the first
 * intact copy, so only these checks notice that another copy is bad. Thread-safe.
 */
public interface StoredCopies {
  /** A segment of a partition. */
  record Segment(PartitionId partition, long baseOffset) {}

  /**
   * Reports a ledger (a replicated, append-only file) with a copy that is bad or could not be
   * checked.
   */
  record Finding(long ledger, Outcome outcome, String detail) {}

  /** The outcome of a {@link Finding}. */
  enum Outcome {
    /** The ledger was replaced, and every copy of the replacement was read back. */
    REPAIRED,
    UNREPAIRED,
    /** A storage node did not respond, which says nothing about its copy. */
    UNCHECKED
  }

  /**
   * The result of one step of a {@link Verification}.
   *
   * @param bytes the bytes read in this step, from all copies
   */
  record Step(long bytes, List<Finding> findings, boolean isLast) {}

  /**
   * A check that runs one step at a time. It holds no resources between steps, so the caller can
   * abandon it.
   */
  interface Verification {
    /** Blocks while it reads a few MiB. The last step completes when the repairs have ended. */
    CompletableFuture<Step> step();
  }

  /**
   * Returns a check that verifies and repairs every copy of these partitions' data. It also covers
   * the data that all partitions share, such as the cluster's log and snapshot.
   */
  Verification verify(Set<PartitionId> partitions);

  /**
   * Runs one step of the background verification. A new pass begins {@code intervalMs} after the
   * last one ended. Calls block and must not overlap.
   *
   * @return the bytes read; empty if no pass is due
   * @throws IOException if a storage node did not respond; the next call repeats the step
   */
  OptionalLong scrub(long intervalMs) throws IOException;

  /** Returns when the last background pass ended, or 0. */
  long scrubCompletedMs();

  /**
   * Returns the segments known to contain bytes without an intact copy. Reading those bytes returns
   * corrupt data or zeros. The log's own checksums then identify the affected offsets.
   */
  Set<Segment> lostSegments();
}
