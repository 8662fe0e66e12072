/**
 * The state of a cluster's brokers and storage nodes, and what follows from it for an operator. No
 * I/O. Records are immutable, and the other classes state their threads.
 */
@NullMarked
package io.minikafka.membership;

import org.jspecify.annotations.NullMarked;
