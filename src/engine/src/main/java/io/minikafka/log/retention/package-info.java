/**
 * Holds the deletions that a lowered setting or a jump of the clock causes, and reports them.
 *
 * <p>{@link io.minikafka.log.retention.RetentionMonitor} runs on the worker. The code that deletes
 * asks only {@link io.minikafka.log.state.RetentionHolds}, which never blocks.
 */
@NullMarked
package io.minikafka.log.retention;

import org.jspecify.annotations.NullMarked;
