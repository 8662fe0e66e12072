package io.minikafka.app.process;

import io.minikafka.cluster.LedgerReplica;
import io.minikafka.log.file.LogFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps a broker out of a directory that belongs to another kind of process. Only reads. */
public final class DirectoryKind {
  private DirectoryKind() {}

  /** Why the directory must not be used. */
  public static Optional<String> error(Path directory, boolean inCluster) {
    Path data = directory.toAbsolutePath().normalize();
    if (Files.exists(LogFiles.checkpoint(data))) {
      return inCluster
          ? Optional.of(
              "%s holds the data of a single broker and was not touched; choose an empty --data-dir, and move the data with 'backup create' and 'backup restore --cluster'"
                  .formatted(data))
          : Optional.empty();
    }
    if (Files.exists(data.resolve("storage.lock"))
        || Files.exists(data.resolve("storage.properties"))) {
      return Optional.of(
          "%s is the data directory of a storage node and was not touched; choose another --data-dir"
              .formatted(data));
    }
    if (!inCluster && Files.exists(data.resolve(LedgerReplica.CACHE_DIRECTORY))) {
      return Optional.of(
          "%s is the cache of a cluster's broker and was not touched; add --cluster, or choose another --data-dir for a single broker"
              .formatted(data));
    }
    return Optional.empty();
  }
}
