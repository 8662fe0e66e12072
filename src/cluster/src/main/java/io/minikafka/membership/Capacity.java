package io.minikafka.membership;

/** The free space and the size of one or more volumes. */
public record Capacity(long freeBytes, long totalBytes) {}
