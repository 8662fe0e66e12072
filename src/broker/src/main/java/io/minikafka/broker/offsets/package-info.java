/** Resets and deletion of committed offsets. Any thread; disk work runs on the worker. */
@NullMarked
package io.minikafka.broker.offsets;

import org.jspecify.annotations.NullMarked;
