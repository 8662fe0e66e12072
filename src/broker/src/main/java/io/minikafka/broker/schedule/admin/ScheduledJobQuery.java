package io.minikafka.broker.schedule.admin;

import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.schedule.Position;
import java.util.Optional;

/**
 * The waiting jobs that a listing returns.
 *
 * @param search has the schedule's name, the conditions, the limit and how the jobs are shown
 * @param after leaves out this job and the earlier ones
 * @param beforeOffset leaves out the jobs from this offset on
 */
public record ScheduledJobQuery(Search search, Optional<Position> after, long beforeOffset) {}
