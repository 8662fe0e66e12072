package io.minikafka.group.share;

/** The log start, last stable offset and high watermark of a partition. */
public record LogBounds(long start, long stable, long end) {}
