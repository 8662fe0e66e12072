package io.minikafka.cluster;

import io.minikafka.disk.Disk;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The locked, empty directory for a replica's cache.
 *
 * @param path differs from that of the previous replica, whose threads may still be ending
 */
record CacheDirectory(Path path, Disk.DiskLock lock) {
  /**
   * Deletes the cache of the previous run, which was never fsynced.
   *
   * @throws IOException also if the directory holds the data of a single broker
   */
  static CacheDirectory open(Disk disk, Path dataDir) throws IOException {
    if (disk.exists(LogFiles.checkpoint(dataDir)) || disk.exists(LogFiles.meta(dataDir))) {
      throw new IOException(
          "%s holds the data of a single broker, and nothing was changed; choose an empty --data-dir, and move the data with 'backup create' and 'backup restore'"
              .formatted(dataDir));
    }
    disk.createDirectories(dataDir);
    Disk.DiskLock lock = disk.lock(LogFiles.lock(dataDir));
    boolean opened = false;
    try {
      disk.restrictAccess(
          dataDir,
          name -> name.equals(LedgerReplica.CACHE_DIRECTORY) || LogFiles.belongsInData(name));
      Path caches = dataDir.resolve(LedgerReplica.CACHE_DIRECTORY);
      disk.createDirectories(caches);
      List<String> previous = disk.list(caches);
      long last =
          previous.stream()
              .filter(name -> name.matches("\\d{1,18}"))
              .mapToLong(Long::parseLong)
              .max()
              .orElse(0);
      Path path = caches.resolve(Long.toString(last + 1));
      disk.createDirectory(path);
      for (String name : previous) {
        Disk.deleteTree(disk, caches.resolve(name));
      }
      // A former leader would otherwise keep erased records for as long as it stands by.
      Disk.deleteTree(disk, LogFiles.bucketCache(dataDir));
      opened = true;
      return new CacheDirectory(path, lock);
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }
}
