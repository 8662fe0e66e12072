package io.minikafka.client;

/**
 * The broker that a client is connected to.
 *
 * @param protocolVersion the version of the native protocol, which is 1
 * @param clusterId the cluster's id
 * @param serverVersion the broker's release
 * @param maxFrameBytes the largest request that the broker accepts
 */
public record ServerDescription(
    int protocolVersion, String clusterId, String serverVersion, int maxFrameBytes) {}
