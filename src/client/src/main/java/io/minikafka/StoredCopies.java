package io.minikafka;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The copies of a cluster's data on its storage nodes. A read uses the cache or the first intact
 * copy, so only these checks notice that another copy is bad. Any thread.
 *
 * <p><b>Not for applications.</b> This is part of the broker. It stays in the client jar only
 * because releases included it.
 */
public interface StoredCopies {
  /** A segment of a partition. */
  record Segment(PartitionId partition, long baseOffset) {}

  /** A ledger of which not every copy was found intact. */
  record Finding(long ledger, Outcome outcome, String detail) {}

  /** What became of a {@link Finding}. */
  enum Outcome {
    /** It was replaced, and every copy of the replacement was read back. */
    REPAIRED,
    UNREPAIRED,
    /** A storage node did not respond, which says nothing about its copy. */
    UNCHECKED
  }

  /**
   * A part of a {@link Verification}.
   *
   * @param bytes read in this step, from all copies
   */
  record Step(long bytes, List<Finding> findings, boolean isLast) {}

  /** One step at a time. It holds nothing between steps, so it can be abandoned. */
  interface Verification {
    /** Blocks while it reads a few MiB. The last step completes when the repairs have ended. */
    CompletableFuture<Step> step();
  }

  /** Checks and repairs every copy of these partitions and of the data that all of them share. */
  Verification verify(Set<PartitionId> partitions);

  /**
   * Continues the background pass, or begins one if the last ended {@code intervalMs} ago. Blocks;
   * one call at a time.
   *
   * @return the bytes read; empty if no pass is due
   * @throws IOException if a storage node did not respond; the next call repeats the step
   */
  OptionalLong scrub(long intervalMs) throws IOException;

  /** When the last background pass ended, or 0. */
  long scrubCompletedMs();

  /**
   * The segments that are known to have bytes of which no copy is intact. Reads return a corrupt
   * copy or zeros there, and the log's own checksums identify the offsets.
   */
  Set<Segment> lostSegments();
}
