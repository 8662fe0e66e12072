/**
 * When a recurring job runs. {@code Cron} parses and evaluates an expression, and {@code
 * Recurrence} stores one with its time zone in a record's headers. Immutable; any thread.
 */
@NullMarked
package io.minikafka.broker.schedule.cron;

import org.jspecify.annotations.NullMarked;
