/**
 * Types that all packages share: partition identifiers ({@link io.minikafka.TopicPartition}, {@link
 * io.minikafka.PartitionId}), naming rules ({@link io.minikafka.Names}) and injectable timers
 * ({@link io.minikafka.Timers}). All are immutable values or interfaces, for use on any thread.
 *
 * <p>docs/internals/design.md lists the packages in dependency order.
 */
@NullMarked
package io.minikafka;

import org.jspecify.annotations.NullMarked;
