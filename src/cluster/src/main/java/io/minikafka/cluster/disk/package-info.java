/**
 * The replicated data directory: names and lengths in memory, and bytes in a local cache or in
 * archive ledgers. Any thread. Locks are taken in this order: a file, the tree, the shared log.
 */
@NullMarked
package io.minikafka.cluster.disk;

import org.jspecify.annotations.NullMarked;
