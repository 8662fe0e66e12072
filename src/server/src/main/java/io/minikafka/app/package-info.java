/**
 * Builds the broker from its settings and memory budget, owns its threads and clocks, and starts
 * and stops it. Quarkus calls {@link io.minikafka.app.BrokerNode} on the main thread; recovery runs
 * on its own thread. May import all server packages.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app;
