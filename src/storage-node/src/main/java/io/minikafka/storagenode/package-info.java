/**
 * {@code minikafka storage}: a ZooKeeper peer and a bookie in one process. The main thread starts
 * them and then watches them; the engines bring their own threads.
 */
@NullMarked
package io.minikafka.storagenode;

import org.jspecify.annotations.NullMarked;
