/**
 * Finds and names the application that holds the most of a limit that all clients share. When a
 * limit is full, that application is the one that waits or is refused. Each limit enforces this
 * where it is counted.
 *
 * <p>No threads or clocks of its own. Only {@link io.minikafka.limit.LargestFamily} is not
 * thread-safe.
 */
@NullMarked
package io.minikafka.limit;

import org.jspecify.annotations.NullMarked;
