package io.minikafka.broker.groups;

import java.time.Instant;
import java.util.List;

/**
 * The lag of some groups at one moment.
 *
 * @param groups sorted by name
 * @param more whether the same sample continues in the next report, possibly with more partitions
 *     of the last group
 */
public record LagReport(Instant at, List<GroupLag> groups, boolean more) {}
