/**
 * Kafka's share groups (KIP-932), as a pure state machine. Members lock ranges of offsets and
 * acknowledge them; this package never reads a record. One thread at a time.
 *
 * <p>A partition's start offset and delivery counts are one committed offset, so resets, expiry and
 * topic deletion work as for other groups. Locks are in memory only: a restart releases them.
 */
@NullMarked
package io.minikafka.group.share;

import org.jspecify.annotations.NullMarked;
