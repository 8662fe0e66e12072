package io.minikafka.broker.data.pacing;

import java.util.function.LongSupplier;

/**
 * When storage that limits its rate of writes begins the next one. Any thread.
 *
 * @param nanosUntilNext 0 if it may begin at once
 * @param pacesProducers whether producers may be told to wait for it
 */
public record WriteSchedule(
    long intervalNanos, LongSupplier nanosUntilNext, boolean pacesProducers) {}
