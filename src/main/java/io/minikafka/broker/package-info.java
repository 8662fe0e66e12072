/**
 * The broker's operations, independent of the transport. {@link io.minikafka.broker.ControlPlane}
 * gathers the administrative ones; produce and fetch are in {@code data}, the native protocol's
 * handlers in {@code wire}. Event loops may call in: disk work goes to the worker, and results
 * arrive on any thread.
 */
@NullMarked
package io.minikafka.broker;

import org.jspecify.annotations.NullMarked;
