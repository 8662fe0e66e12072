/**
 * Infers which hash a topic's producers use, so that the broker puts a key into the same partition.
 * Calls block, and run on the search threads.
 */
@NullMarked
package io.minikafka.broker.records.keys;

import org.jspecify.annotations.NullMarked;
