/**
 * Scheduled delivery. A <em>schedule</em> is a compacted topic with a target. Each of its records
 * is a <em>job</em>, which the broker copies to the target when the record's timestamp has come.
 *
 * <p>The schedule's log is the only store of jobs. {@code Marks} say which of them are finished,
 * and a {@code Window} holds the next ones in memory. {@code Delivery} is the algorithm, and {@code
 * Schedules} runs it for each schedule. All of them share one thread, which blocks on reads but
 * never waits for a write.
 *
 * <p>A <em>recurring</em> job is a job with cron headers, due at its next run. {@code
 * RegistrationWrite} stores it, and {@code NextRuns} replaces it after each run. Both use {@code
 * JobLookup}, which finds the states of given jobs in the log.
 */
@NullMarked
package io.minikafka.broker.schedule;

import org.jspecify.annotations.NullMarked;
