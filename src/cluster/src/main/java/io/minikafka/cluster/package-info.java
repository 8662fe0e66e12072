/**
 * Cluster mode: keeps a broker's data directory on replicated ledgers, so that another broker can
 * take over. The application drives a {@link io.minikafka.cluster.Replica} and supplies its threads
 * and clocks.
 */
@NullMarked
package io.minikafka.cluster;

import org.jspecify.annotations.NullMarked;
