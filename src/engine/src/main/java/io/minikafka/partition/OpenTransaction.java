package io.minikafka.partition;

/**
 * A transaction that has records in a partition and no control batch yet.
 *
 * @param startedMs the append time of its first batch
 * @param nextOffset the offset after its last batch
 */
public record OpenTransaction(
    long producerId, short epoch, long firstOffset, long startedMs, long nextOffset) {}
