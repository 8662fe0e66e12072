/**
 * Opens a client's session with its parts from {@code append}, {@code fetch} and {@code share}.
 * Called on the connection's event loop.
 */
@NullMarked
package io.minikafka.broker.session;

import org.jspecify.annotations.NullMarked;
