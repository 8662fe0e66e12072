/**
 * The interfaces that cluster mode needs from its storage, which is either storage nodes or a
 * bucket: append-only {@link io.minikafka.cluster.ledger.Ledgers}, and one record that changes by
 * compare-and-set, the {@link io.minikafka.cluster.ledger.RootStore}. Calls may block unless their
 * comments say otherwise.
 */
@NullMarked
package io.minikafka.cluster.ledger;

import org.jspecify.annotations.NullMarked;
