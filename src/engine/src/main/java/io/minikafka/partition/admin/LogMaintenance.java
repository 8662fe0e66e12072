package io.minikafka.partition.admin;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Inspects and verifies the stored log of a partition. Any thread may call it, also during appends.
 * Repairs go through {@code Partition.repair}, which orders them with the appends.
 */
public interface LogMaintenance {
  /** The disk usage; empty if recovery failed. Never blocks. */
  Optional<LogStats> stats();

  /** The offset after the last segment in the bucket; −1 if there is none. Never blocks. */
  default long remoteEnd() {
    return stats().map(LogStats::remoteEnd).orElse(-1L);
  }

  /** The ranges known to be corrupt, in offset order. Never blocks. */
  List<DamagedRange> damage();

  /**
   * Up to {@code limit} segments whose base offset is at least {@code from}, in order. May block.
   */
  List<SegmentDescription> segments(long from, int limit) throws IOException;

  /** When retention may delete the segment that contains {@code offset}. May block. */
  DeletionOutlook deletionOutlook(long offset) throws IOException;

  /** The log's epoch, which a truncation changes. Never blocks. */
  int epoch();

  /**
   * The log start that {@code retention.finished.ms} allows if the records from {@code needed} on
   * must stay; empty if it would not move. Also rolls the active segment if that has finished jobs
   * of some age. Blocks, and logs a failure.
   */
  OptionalLong findFinished(long needed);

  /**
   * Begins to delete what {@link #findFinished} finds now. Blocks, and logs a failure.
   *
   * @param epoch the {@link #epoch} from before {@code needed} was found
   * @return whether to call {@link #deleteAnnounced}
   */
  boolean announceFinished(long needed, int epoch);

  /** Logs that have announced a deletion share the checkpoint of the first call. Blocks. */
  void deleteAnnounced();

  /** Starts to verify every checksum. Never blocks; the caller steps and closes the check. */
  LogCheck check();

  /**
   * Like {@link #check}, for the currently sealed segments that end after {@code from}. Bypasses
   * the page cache, so it verifies what is on the disk and evicts nothing.
   */
  LogCheck scrub(long from);

  /** Applies to the following compactions, until the log is closed. Never blocks. */
  default void compactObsolete(ObsoleteRecords records) {}
}
