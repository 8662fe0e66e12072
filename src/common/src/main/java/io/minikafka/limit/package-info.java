/**
 * Describes what fills a limit that all clients share, for the log and {@code doctor}. Each limit
 * decides where it is counted what to refuse or evict.
 *
 * <p>No threads or clocks of its own. Only {@link io.minikafka.limit.LargestFamily} is not
 * thread-safe.
 */
@NullMarked
package io.minikafka.limit;

import org.jspecify.annotations.NullMarked;
