/** Checks and appends produced batches. Called on the connection's event loop; never blocks. */
@NullMarked
package io.minikafka.broker.append;

import org.jspecify.annotations.NullMarked;
