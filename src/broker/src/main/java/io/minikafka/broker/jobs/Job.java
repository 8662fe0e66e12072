package io.minikafka.broker.jobs;

/**
 * A record that is locked to a worker.
 *
 * @param attempt 1 for the first delivery
 * @param head what the receiver has noted of the record's other fields
 * @param value empty for a null value
 */
public record Job<H>(Receipt receipt, int attempt, H head, JobBytes value) {}
