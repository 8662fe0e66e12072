/**
 * Periodic tasks, batching and log rate limiting for the broker. No threads or clocks of its own:
 * callers pass {@link io.minikafka.Timers} or the current time. Everything here is thread-safe.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.time;
