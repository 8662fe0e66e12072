package io.minikafka.log.remote.offload;

/**
 * The state of offloading in a data directory.
 *
 * @param lagBytes of the sealed segments that are past their local retention and still local
 * @param lagMs how long the oldest of these has waited since this start
 * @param offloadedBytes since this start
 * @param failures failed offloads since this start
 * @param lastError why segments are not moving; empty once they do again
 */
public record OffloadStats(
    long localBytes,
    long remoteBytes,
    int remoteSegments,
    int maxRemoteSegments,
    long lagBytes,
    long lagMs,
    long offloadedBytes,
    long failures,
    String lastError,
    long cacheBytes) {}
