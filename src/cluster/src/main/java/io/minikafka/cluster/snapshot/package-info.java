/**
 * The leader's background work, which limits the size of the shared log and the cache: archiving,
 * snapshots and ledger deletion. One task runs at a time, and may block.
 */
@NullMarked
package io.minikafka.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
