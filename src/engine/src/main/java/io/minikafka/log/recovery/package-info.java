/**
 * Startup recovery, one thread per log. {@code LogRecovery} reads the files, {@code Verdict} tells
 * a torn write from corruption, and {@code LogTruncator} truncates the torn write.
 *
 * <ol>
 *   <li>After a clean shutdown, check only the ends of each segment. The log's end offset, size and
 *       last batch header must match the checkpoint, and segments must be contiguous and belong to
 *       this partition. A mismatch is corruption and triggers a scan. The clean flag is durably
 *       cleared before any write.
 *   <li>Otherwise, scan from the segment that holds the checkpoint's durable offset, and any
 *       earlier segment with known corruption ({@code SegmentScan}). A batch is also invalid if its
 *       epoch decreases, or is below the checkpoint's epoch at or after {@code openOffset}.
 *   <li>Resynchronize after each invalid range ({@code MarkerSearch}).
 *   <li>Find D, the highest offset known to have been durable. The evidence is the checkpoint, the
 *       journal, the {@code durableOffset} of valid headers from the checkpoint's epoch or later,
 *       and the ends of compacted batches that were not imported and of gaps between batches.
 *   <li>Classify each invalid range ({@code Verdict}). docs/internals/storage-format.md#recovery
 *       lists the outcomes.
 *   <li>After a scan, fsync the scanned segments and the directory. First rewrite the data from D
 *       on, and verify it again afterwards: a failed fsync can leave pages marked clean that never
 *       reached the disk. A cluster's data is already durable, and needs no rewrite.
 *   <li>Checkpoint the next epoch with the log end as {@code openOffset}, and serve the partition.
 * </ol>
 *
 * <p>Recovery also finishes interrupted deletions. It deletes the indexes of segments below the log
 * start, and the segments below the end of {@code remote}, whose offload was committed. It reads no
 * remote segment.
 */
@NullMarked
package io.minikafka.log.recovery;

import org.jspecify.annotations.NullMarked;
