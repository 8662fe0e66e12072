/**
 * The broker's operations, independent of the protocol. {@link io.minikafka.broker.ControlPlane}
 * gathers the administrative ones; produce and fetch start in {@code session}. Event loops may call
 * in: disk work goes to a worker, and results arrive on any thread.
 */
@NullMarked
package io.minikafka.broker;

import org.jspecify.annotations.NullMarked;
