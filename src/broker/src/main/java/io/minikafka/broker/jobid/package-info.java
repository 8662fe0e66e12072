/**
 * Stores a job once, however often it is sent with the same ID within an hour.
 *
 * <p>A wrong "duplicate" would lose a job, so only the log can prove one. {@code Hints} remembers
 * where the record of an ID should be, and {@code Confirmation} reads that record. Nothing else is
 * stored, so no crash, restore, repair or deletion can leave an ID without its job. After a start,
 * {@code RecentScan} rebuilds the hints from the log.
 *
 * <p>{@link io.minikafka.broker.jobid.JobIds} is thread-safe and never blocks. The log is read on
 * the reader's threads.
 */
@NullMarked
package io.minikafka.broker.jobid;

import org.jspecify.annotations.NullMarked;
