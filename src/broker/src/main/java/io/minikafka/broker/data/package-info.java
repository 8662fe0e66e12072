/**
 * Produce, fetch, offset lookup and per-connection state, independent of any wire format. Called on
 * the connection's event loop; blocking reads run on the worker.
 */
@NullMarked
package io.minikafka.broker.data;

import org.jspecify.annotations.NullMarked;
