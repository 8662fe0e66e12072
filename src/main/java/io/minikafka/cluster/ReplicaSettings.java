package io.minikafka.cluster;

import java.nio.file.Path;

/**
 * The settings of a {@link Replica}.
 *
 * @param dataDir the engine's data directory, absolute. Locally it holds only the cache and a lock,
 *     and it may differ between brokers.
 * @param cacheBytes above this, archived files are evicted from the cache
 * @param activeBytes above this total, the largest active segments are rolled
 * @param snapshotBytes log bytes after which a snapshot is taken
 * @param snapshotIntervalMs time after which a snapshot is taken
 * @param deleteDelayMs how long replaced ledgers are kept for standbys that still read them
 * @param memoryBytes heap for queued writes, remote reads and the file table
 */
public record ReplicaSettings(
    Path dataDir,
    long cacheBytes,
    long activeBytes,
    long snapshotBytes,
    long snapshotIntervalMs,
    long deleteDelayMs,
    long memoryBytes) {}
