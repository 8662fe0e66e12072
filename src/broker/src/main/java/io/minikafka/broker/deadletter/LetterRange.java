package io.minikafka.broker.deadletter;

/** Offsets of a dead-letter topic, from {@code from} to before {@code to}. */
public record LetterRange(int partition, long from, long to) {}
