/** Request handlers of the native protocol. Called on event loops; they never block. */
@NullMarked
package io.minikafka.broker.wire;

import org.jspecify.annotations.NullMarked;
