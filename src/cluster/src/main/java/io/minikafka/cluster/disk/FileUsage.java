package io.minikafka.cluster.disk;

/**
 * The totals of a {@link FileStore}. Byte counts include deleted files that are still open.
 *
 * @param files files and directories
 * @param unarchivedBytes what cannot be evicted, and what a snapshot has to copy
 * @param deletedArchiveBytes the size of all archived files deleted so far; it only rises
 */
public record FileUsage(
    long files,
    long storedBytes,
    long cachedBytes,
    long unarchivedBytes,
    long deletedArchiveBytes) {}
