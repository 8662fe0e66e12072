package io.minikafka.cluster;

/**
 * A {@link Replica} at one moment.
 *
 * @param leader whether it has taken over, and has neither failed nor been closed
 * @param position bytes of the shared log, since the cluster was created, that the leader has had
 *     confirmed or the standby has replayed. The difference between the two is the standby's lag.
 * @param lagEntries log entries that a standby knows of and has not replayed
 * @param snapshotTimeMs when the latest known snapshot was taken; 0 if there is none
 * @param queuedBytes written by the leader and not yet confirmed
 * @param cachedBytes the size of the cache
 * @param storedBytes the size of all files, cached or not
 * @param unarchivedBytes what the next snapshot has to copy
 * @param files the number of files and directories
 * @param maxFiles the number at which the disk reports that it is full
 */
public record ReplicaStatus(
    boolean leader,
    long position,
    long lagEntries,
    long snapshotTimeMs,
    long queuedBytes,
    long cachedBytes,
    long storedBytes,
    long unarchivedBytes,
    long files,
    long maxFiles) {}
