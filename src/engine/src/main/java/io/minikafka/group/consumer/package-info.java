/**
 * Kafka's consumer protocol (KIP-848) for one group, as a pure state machine. The broker computes a
 * target assignment, and each heartbeat moves its member toward it. One thread at a time. The
 * parent package supplies time, storage and committed offsets.
 *
 * <p>A group can also hold classic members. The first KIP-848 member converts a running classic
 * group, which converts back once only classic members remain.
 */
@NullMarked
package io.minikafka.group.consumer;

import org.jspecify.annotations.NullMarked;
