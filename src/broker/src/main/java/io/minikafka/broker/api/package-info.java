/** Types shared by the broker's packages and the front ends. Immutable or thread-safe. */
@NullMarked
package io.minikafka.broker.api;

import org.jspecify.annotations.NullMarked;
