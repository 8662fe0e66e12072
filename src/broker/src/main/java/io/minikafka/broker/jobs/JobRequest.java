package io.minikafka.broker.jobs;

import io.minikafka.broker.records.scan.RawRecord;
import java.util.function.Function;

/**
 * Asks for a group's next job in one topic.
 *
 * @param describe creates the job's {@linkplain Job#head head}, on any thread. It must not keep the
 *     record's buffers, and must limit what it copies.
 */
public record JobRequest<H>(
    String group, String topic, long waitMs, Function<RawRecord, H> describe) {}
