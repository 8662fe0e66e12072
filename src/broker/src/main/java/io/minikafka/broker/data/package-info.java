/**
 * What appends, fetches and share fetches have in common: the broker's components, and a client's
 * identity, quotas and group requests. Called on the connection's event loop.
 */
@NullMarked
package io.minikafka.broker.data;

import org.jspecify.annotations.NullMarked;
