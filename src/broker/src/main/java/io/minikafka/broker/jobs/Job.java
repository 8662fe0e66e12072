package io.minikafka.broker.jobs;

/**
 * A record that is locked to a worker. Its receiver must release the value.
 *
 * @param attempt 1 for the first delivery
 * @param lockMs how long the record stays locked
 * @param head what the receiver has copied of the record's other fields
 * @param giveBack unlocks a job that will not be sent, so that the attempt does not count. Run it
 *     on the request's thread.
 */
public record Job<H>(
    Receipt receipt, int attempt, int lockMs, H head, JobValue value, Runnable giveBack) {}
