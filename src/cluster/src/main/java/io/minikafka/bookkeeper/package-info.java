/**
 * The broker's connection to the storage nodes: ledgers on BookKeeper, and the root record and the
 * election on ZooKeeper. Nothing here is loaded without {@code --cluster}. The two clients bring
 * their own threads.
 */
@NullMarked
package io.minikafka.bookkeeper;

import org.jspecify.annotations.NullMarked;
