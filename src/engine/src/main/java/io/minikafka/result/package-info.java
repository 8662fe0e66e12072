/**
 * The errors of the broker, independent of any protocol. Each front end translates {@link
 * io.minikafka.result.BrokerError} to its own codes. Immutable values; any thread.
 */
@NullMarked
package io.minikafka.result;

import org.jspecify.annotations.NullMarked;
