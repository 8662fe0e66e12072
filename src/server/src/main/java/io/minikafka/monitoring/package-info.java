/**
 * Metrics, health checks and the event log. {@link io.minikafka.monitoring.MeterNames} lists every
 * metric except those of {@code LagSummaries} and {@code QueueSummaries}. The engine calls the
 * observers on any thread, including event loops, so they must not block.
 *
 * <p>To add a metric, list it in {@code MeterNames}, docs/reference/metrics.md and the tests'
 * {@code OneOfEach}. Declare its event in {@code EngineObserver}, and count it in {@code
 * MetricsObserver} or {@code GroupMeters}. Gauges go in {@code EngineGauges}.
 */
@NullMarked
package io.minikafka.monitoring;

import org.jspecify.annotations.NullMarked;
