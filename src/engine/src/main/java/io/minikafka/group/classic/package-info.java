/**
 * Kafka's classic membership protocol for one group, as a pure state machine. The members elect a
 * protocol and their leader computes the assignment; both are opaque to the broker. One thread at a
 * time. The parent package supplies time, storage and committed offsets.
 */
@NullMarked
package io.minikafka.group.classic;

import org.jspecify.annotations.NullMarked;
