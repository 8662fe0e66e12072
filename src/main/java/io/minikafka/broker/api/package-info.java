/** Types shared by the broker's packages and its transports. Immutable or thread-safe. */
@NullMarked
package io.minikafka.broker.api;

import org.jspecify.annotations.NullMarked;
