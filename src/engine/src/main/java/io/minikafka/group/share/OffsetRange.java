package io.minikafka.group.share;

/** The offsets from {@code first} up to, but not including, {@code end}. */
public record OffsetRange(long first, long end) {}
