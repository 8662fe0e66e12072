package io.minikafka.broker.schedule.admin;

import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.Unevaluated;
import java.util.List;

/**
 * One response of a {@link ScheduledJobListing}.
 *
 * @param endOffset the listing has read the records below this offset
 * @param more whether the limit may have left out further jobs
 * @param transactionOpen whether it has skipped records whose transaction has no known outcome
 */
public record ScheduledJobPage(
    List<RecordPreview> jobs,
    long endOffset,
    boolean more,
    boolean transactionOpen,
    List<Unevaluated> unevaluated) {}
