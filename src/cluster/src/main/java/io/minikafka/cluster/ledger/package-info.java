/**
 * What cluster mode needs from the storage nodes: append-only {@link
 * io.minikafka.cluster.ledger.Ledgers} and one record that changes by compare-and-set, the {@link
 * io.minikafka.cluster.ledger.RootStore}. Calls may block unless they say otherwise.
 */
@NullMarked
package io.minikafka.cluster.ledger;

import org.jspecify.annotations.NullMarked;
