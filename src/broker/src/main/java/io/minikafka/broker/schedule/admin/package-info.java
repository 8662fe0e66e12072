/**
 * What an operator sees and changes of schedules. {@code ScheduleAdministration} is the entry
 * point. {@code ScheduledJobListing} finds the earliest waiting jobs, and {@code JobChange} cancels
 * or runs them.
 *
 * <p>They read the schedule's log themselves, with the threads and the memory of searches. Delivery
 * only waits while a change is written.
 */
@NullMarked
package io.minikafka.broker.schedule.admin;

import org.jspecify.annotations.NullMarked;
