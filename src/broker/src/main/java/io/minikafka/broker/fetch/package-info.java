/**
 * Fetches, their sessions and offset lookups, independent of any wire format. Called on the
 * connection's event loop; blocking reads run on a worker.
 */
@NullMarked
package io.minikafka.broker.fetch;

import org.jspecify.annotations.NullMarked;
