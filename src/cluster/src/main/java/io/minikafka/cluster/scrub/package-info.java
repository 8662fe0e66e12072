/**
 * Finds and repairs bad copies on the storage nodes. Checks run on the threads of their callers,
 * and repairs on the thread that takes snapshots.
 */
@NullMarked
package io.minikafka.cluster.scrub;

import org.jspecify.annotations.NullMarked;
