package io.minikafka.coordinator;

import io.minikafka.group.GroupLimits;
import io.minikafka.transaction.TransactionLimits;

/**
 * What the coordinator is told.
 *
 * @param sweepIntervalMs between two looks for commits that nobody needs any more
 * @param maxLoadBytes the most state that is loaded from the offsets log. It exceeds the limit for
 *     new state, so that groups written under a higher limit still open
 */
public record CoordinatorSettings(
    GroupLimits limits, long sweepIntervalMs, long maxLoadBytes, TransactionLimits transactions) {}
