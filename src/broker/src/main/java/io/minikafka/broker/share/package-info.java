/**
 * Fetches of share groups: the coordinator locks offsets, and {@code fetch} reads their records.
 * Called on the connection's event loop.
 */
@NullMarked
package io.minikafka.broker.share;

import org.jspecify.annotations.NullMarked;
