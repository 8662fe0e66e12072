package io.minikafka.group.share;

import io.minikafka.group.config.GroupConfig;

/**
 * What counting jobs needs to know about a partition's log.
 *
 * @param end the high watermark
 * @param committedEnd no committed record lies at or after it
 * @param sparseEnd offsets below it may have no job, because of transactions, compaction or a
 *     restore
 */
public record JobLog(long start, long end, long committedEnd, long sparseEnd) {
  /** A transaction's final marker must not look like a job that waits for a worker. */
  long jobsEnd(GroupConfig config) {
    return config.shareReadCommitted() ? Math.min(end, committedEnd) : end;
  }
}
