/**
 * Metrics, health checks and the event log. {@link io.minikafka.monitoring.MeterNames} lists every
 * metric. The engine calls the observers on any thread, including event loops, so they must not
 * block.
 */
@NullMarked
package io.minikafka.monitoring;

import org.jspecify.annotations.NullMarked;
