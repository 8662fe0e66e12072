package io.minikafka.broker.schedule.admin;

import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.Unevaluated;
import io.minikafka.broker.schedule.cron.Recurrence;
import java.util.List;
import java.util.Map;

/**
 * One response of a {@link ScheduledJobListing}.
 *
 * @param recurrences those of the recurring jobs, by offset
 * @param endOffset the listing has read the records below this offset
 * @param more whether the limit may have left out further jobs
 * @param transactionOpen whether it has skipped records whose transaction has no known outcome
 */
public record ScheduledJobPage(
    List<RecordPreview> jobs,
    Map<Long, Recurrence> recurrences,
    long endOffset,
    boolean more,
    boolean transactionOpen,
    List<Unevaluated> unevaluated) {}
