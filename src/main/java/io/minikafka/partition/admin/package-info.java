/**
 * What operators inspect and repair in a partition's store: segments, statistics, checks and repair
 * results. A {@link LogCheck} is used by one thread at a time; the other types are immutable.
 */
@NullMarked
package io.minikafka.partition.admin;

import org.jspecify.annotations.NullMarked;
