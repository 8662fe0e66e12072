/**
 * Kafka's share groups (KIP-932), as a pure state machine. Members lock ranges of offsets and
 * acknowledge them; this package never reads a record. Only one thread may use it at a time. {@code
 * JobState} lists the states of a record.
 *
 * <p>A partition's start offset and delivery counts are stored as one committed offset, which can
 * continue in pages. Resets, expiry and topic deletion therefore work as they do for other groups.
 * An HTTP worker's lock is stored with its range, and survives a restart. A Kafka worker's lock
 * exists only in memory.
 */
@NullMarked
package io.minikafka.group.share;

import org.jspecify.annotations.NullMarked;
