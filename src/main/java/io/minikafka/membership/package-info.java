/**
 * The state of a cluster's brokers and storage nodes, and what follows from it for an operator.
 * Immutable values; any thread.
 */
@NullMarked
package io.minikafka.membership;

import org.jspecify.annotations.NullMarked;
