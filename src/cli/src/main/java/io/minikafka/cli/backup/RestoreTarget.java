package io.minikafka.cli.backup;

import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Where {@code backup restore} puts its files: a directory or a cluster. */
public interface RestoreTarget {
  /** Durable when this returns. */
  void restore(Restore.Source source, ArchiveReader.Listener progress) throws IOException;

  /** Implemented by the root command, because commands may not import the server's packages. */
  interface Clusters {
    /**
     * Does not connect yet.
     *
     * @throws IllegalArgumentException if a setting is wrong
     */
    RestoreTarget cluster(
        String peers,
        Map<String, String> settings,
        Optional<Path> cache,
        Consumer<String> warnings);
  }
}
