package io.minikafka.cluster.disk;

import io.minikafka.PartitionId;
import io.minikafka.StoredCopies.Segment;
import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Relates archive ledgers to the files and partitions in them, for the scrub. Any thread. */
public final class ArchivedFiles {
  private interface Visitor {
    void visit(String directory, String name, FileNode file);
  }

  private final FileStore store;
  private final FileTree tree;
  private final LostBytes lost;

  public ArchivedFiles(FileStore store) {
    this.store = store;
    this.tree = store.tree();
    this.lost = store.lostBytes();
  }

  /** The archive ledgers of all files. */
  public Set<Long> ledgers() {
    return ledgersIn(_ -> true);
  }

  public Set<Long> ledgersOf(Set<PartitionId> partitions) {
    return ledgersIn(directory -> partition(directory).filter(partitions::contains).isPresent());
  }

  private Set<Long> ledgersIn(Predicate<String> directories) {
    Set<Long> ledgers = new HashSet<>();
    forEachFile(
        directories,
        (_, _, file) -> {
          Archive archive = file.archive;
          if (archive != null) {
            ledgers.add(archive.ledger());
          }
        });
    return ledgers;
  }

  /** The files of a ledger that can be read whole, in their order. The caller closes them. */
  public List<FileCopy> completeIn(long ledger) {
    SortedMap<Archive, FileCopy> files = new TreeMap<>(Comparator.comparingLong(Archive::position));
    forEachFile(
        _ -> true,
        (_, _, file) -> {
          Archive archive = file.archive;
          if (archive != null && archive.ledger() == ledger && !lost.isIncomplete(file)) {
            files.computeIfAbsent(archive, _ -> new FileCopy(store, file));
          }
        });
    return List.copyOf(files.values());
  }

  /** Deletes the index files that have lost bytes. The log rebuilds a missing index. */
  public void deleteIncompleteIndexes() throws IOException {
    synchronized (tree) {
      List<String> paths = new ArrayList<>();
      forEachFile(
          _ -> true,
          (directory, name, file) -> {
            if (lost.isIncomplete(file) && isIndex(name)) {
              paths.add(Namespace.join(directory, name));
            }
          });
      for (String path : paths) {
        tree.changeNames(new Operation.Delete(path));
      }
    }
    tree.sweep();
  }

  /** See {@link io.minikafka.StoredCopies#lostSegments}. */
  public Set<Segment> lostSegments() {
    Set<Segment> segments = new HashSet<>();
    if (!lost.isEmpty()) {
      forEachFile(
          _ -> true,
          (directory, name, file) -> {
            if (lost.isIncomplete(file) || lost.wasSalvaged(file)) {
              LogFiles.baseOffset(name, LogFiles.LOG)
                  .ifPresent(base ->
                      partition(directory).ifPresent(id -> segments.add(new Segment(id, base))));
            }
          });
    }
    return segments;
  }

  static boolean isIndex(String name) {
    return LogFiles.isSegmentOrIndex(name) && !name.endsWith(LogFiles.LOG);
  }

  private static Optional<PartitionId> partition(String directory) {
    String[] names = directory.split("/", -1);
    return names.length == 2 && LogFiles.isPartition(names[1])
        ? LogFiles.topicId(names[0])
            .map(topic -> new PartitionId(topic, Integer.parseUnsignedInt(names[1])))
        : Optional.empty();
  }

  private void forEachFile(Predicate<String> directories, Visitor visitor) {
    synchronized (tree) {
      tree.names()
          .forEachDirectory((path, directory) -> {
            int count = directories.test(path) ? directory.nodes.size() : 0;
            for (int i = 0; i < count; i++) {
              if (directory.nodes.get(i) instanceof FileNode file) {
                visitor.visit(path, directory.names.get(i), file);
              }
            }
          });
    }
  }
}
