package io.minikafka.broker.fetch;

import io.minikafka.partition.Partition;

/**
 * Everything that decides which records a Kafka fetch reads from one partition. Records that were
 * read for one cursor are a valid response for an equal cursor. New records do not change a cursor,
 * because a response may end before them.
 *
 * @param partition compared by identity, so a re-created topic has other cursors
 * @param revision see {@link Partition#revision}
 * @param leaderEpoch the partition's current epoch, which decides the epochs of the sent batches
 */
record Cursor(
    Partition partition,
    String topic,
    long offset,
    long maxBytes,
    Isolation isolation,
    int revision,
    int leaderEpoch) {}
