package io.minikafka.broker.jobs;

import io.minikafka.record.RecordView;
import java.util.List;
import java.util.function.Function;

/**
 * Settles a group's jobs in one topic, and then asks for its next ones.
 *
 * @param waitMs ignored if there are settlements
 * @param describe creates a job's {@linkplain Job#head head}, on any thread. It must not keep the
 *     record's buffers, and must limit what it copies.
 */
public record JobRequest<H>(
    String group,
    String topic,
    List<Settlement> settlements,
    int maxJobs,
    long waitMs,
    Function<RecordView, H> describe) {}
