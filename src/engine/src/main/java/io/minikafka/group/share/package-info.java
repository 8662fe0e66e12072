/**
 * Kafka's share groups (KIP-932), as a pure state machine. Members lock ranges of offsets and
 * acknowledge them; this package never reads a record. Only one thread may use it at a time. {@code
 * SharePartition} explains the states of a record.
 *
 * <p>A partition's start offset and delivery counts are stored as one committed offset, so resets,
 * expiry and topic deletion work as they do for other groups. Locks exist only in memory, so a
 * restart releases them.
 */
@NullMarked
package io.minikafka.group.share;

import org.jspecify.annotations.NullMarked;
