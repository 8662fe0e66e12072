package io.minikafka.log.backup;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.state.LogContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Adds the files of {@code meta/} to a snapshot. A restored broker would not start with a corrupt
 * one, and would silently lack the topics, users or ACLs of a missing one, so either fails the
 * snapshot unless the bucket has the file's current content.
 */
record MetadataFiles(LogContext context, LocalMeta meta, DirectorySnapshot.Collector files) {
  /** A broker never deletes these, and cannot rebuild them. */
  private static final Set<String> PERMANENT =
      Set.of(
          "topics",
          "schedule-pauses",
          "security-users",
          "security-acls",
          "security-topic-origins",
          "security-quotas",
          "leader-epochs");

  /** A broker may start without this file, but cannot use a corrupt one. */
  private static final String PRODUCER_IDS = "producer-ids";

  /** Safe to lose, and they change on an idle broker. */
  static final Set<String> CACHES = Set.of("scrub", "oauth-keys", "boot-id");

  private static final System.Logger LOG = System.getLogger(MetadataFiles.class.getName());

  void addAllExcept(List<Path> omitted) throws IOException {
    Path directory = LogFiles.meta(context.data());
    Map<String, LocalMeta.Stamp> stamps = meta.stamps();
    Set<String> names = new TreeSet<>(context.disk().list(directory));
    names.addAll(stamps.keySet());
    PERMANENT.stream().filter(name -> files.had(directory.resolve(name))).forEach(names::add);
    for (String name : names) {
      Path file = directory.resolve(name);
      if (omitted.contains(file) || !DirectorySnapshot.mayInclude(context, file)) {
        continue;
      }
      boolean inUse =
          stamps.containsKey(name) && !CACHES.contains(name) && !name.equals(LocalMeta.FORMAT);
      if (inUse || PERMANENT.contains(name) || name.equals(PRODUCER_IDS)) {
        addVerified(file, stamps.get(name));
      } else {
        files.add(null, file, null);
      }
    }
  }

  private void addVerified(Path file, LocalMeta.@Nullable Stamp expected) throws IOException {
    try {
      ByteBuffer content =
          AtomicFile.read(context.disk(), file)
              .orElseThrow(() -> new IOException(file + " is missing"));
      files.addMetadata(file, content, LocalMeta.Stamp.of(file, content));
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      String problem =
          "%s; restore a backup into another directory (from a bucket, with --no-claim), copy meta/%s from there, and restart the broker"
              .formatted(e.getMessage(), file.getFileName());
      if (expected == null || !files.keepMetadata(file, expected)) {
        throw new IOException(problem, e);
      }
      LOG.log(System.Logger.Level.ERROR, "The recovery point is intact, but {0}", problem);
    }
  }
}
