package io.minikafka.cluster.disk;

import io.minikafka.cluster.disk.Namespace.Directory;
import io.minikafka.cluster.disk.Namespace.Node;
import io.minikafka.cluster.format.Archive;
import io.minikafka.log.file.LogFiles;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Chooses the files that archives and snapshots copy. The caller closes every copy. Any thread. */
public final class FileSelector {
  private final FileStore store;
  private final FileTree tree;

  public FileSelector(FileStore store) {
    this.store = store;
    this.tree = store.tree();
  }

  /**
   * Captures all names and lengths.
   *
   * @param endLedger runs while nothing can change, and returns the log's position
   */
  public Capture capture(LongSupplier endLedger) {
    synchronized (tree) {
      return new Capture(endLedger.getAsLong(), store);
    }
  }

  /**
   * The sealed segments and their indexes that have no archive, in the order of their names. A
   * segment is sealed if its directory has a later one. A wrong guess costs only a download.
   */
  public List<FileCopy> sealed() {
    return segments(false, _ -> true);
  }

  /** Like {@link #sealed}, with the active segments. */
  public List<FileCopy> sealedAndActive() {
    return segments(true, _ -> true);
  }

  /**
   * Like {@link #sealed}, for the partitions whose oldest segment is archived or has not changed
   * since a position of the log. Segments move to a bucket in order, so these will stay.
   */
  public List<FileCopy> sealedAndStaying(long logPosition) {
    return segments(false, oldest -> oldest.archive != null || oldest.logPosition <= logPosition);
  }

  private List<FileCopy> segments(boolean withActive, Predicate<FileNode> oldestSegment) {
    synchronized (tree) {
      Set<FileNode> files = new LinkedHashSet<>();
      tree.names()
          .forEachDirectory((_, directory) -> {
            if (oldestSegment(directory).filter(oldestSegment).isPresent()) {
              addSegments(directory, withActive, files);
            }
          });
      return files.stream().map(file -> new FileCopy(store, file)).toList();
    }
  }

  private static Optional<FileNode> oldestSegment(Directory directory) {
    for (int i = 0; i < directory.names.size(); i++) {
      if (directory.nodes.get(i) instanceof FileNode file && isSegment(directory.names.get(i))) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  private static boolean isSegment(String name) {
    return LogFiles.baseOffset(name, LogFiles.LOG).isPresent();
  }

  /** The directory has a segment. */
  private static void addSegments(Directory directory, boolean withActive, Set<FileNode> files) {
    List<String> names = directory.names;
    int last = names.size() - 1;
    while (!isSegment(names.get(last))) {
      last--;
    }
    String active = names.get(last).replace(LogFiles.LOG, "");
    for (int i = 0; i < names.size(); i++) {
      if (directory.nodes.get(i) instanceof FileNode file
          && file.archive == null
          && file.length > 0
          && (withActive || names.get(i).compareTo(active) < 0)
          && LogFiles.isSegmentOrIndex(names.get(i))) {
        files.add(file);
      }
    }
  }

  /**
   * The files in archive ledgers of which more than half has been deleted, in the order in which
   * they are stored. It takes the emptiest ledgers until their files add up to {@code enoughBytes}.
   */
  public List<FileCopy> inSparseArchives(long enoughBytes) {
    synchronized (tree) {
      Set<Long> chosen = emptiest(usage(), enoughBytes);
      Map<Archive, FileCopy> copies =
          new TreeMap<>(
              Comparator.comparingLong(Archive::ledger).thenComparingLong(Archive::position));
      forEachArchived((file, archive) -> {
        if (chosen.contains(archive.ledger())) {
          copies.put(archive, new FileCopy(store, file));
        }
      });
      return List.copyOf(copies.values());
    }
  }

  /** The archive ledgers that hold both live and deleted files. */
  public List<Long> partlyDeletedArchives() {
    synchronized (tree) {
      return usage().stream()
          .filter(one -> one.liveBytes < one.ledgerBytes)
          .map(Usage::ledger)
          .toList();
    }
  }

  private Collection<Usage> usage() {
    Map<Long, Usage> byLedger = new HashMap<>();
    forEachArchived((file, archive) ->
        byLedger.merge(
            archive.ledger(),
            new Usage(archive.ledger(), file.length, archive.ledgerBytes()),
            Usage::plus));
    return byLedger.values();
  }

  private record Usage(long ledger, long liveBytes, long ledgerBytes) {
    Usage plus(Usage more) {
      return new Usage(ledger, liveBytes + more.liveBytes, ledgerBytes);
    }

    double liveShare() {
      return (double) liveBytes / ledgerBytes;
    }
  }

  private static Set<Long> emptiest(Collection<Usage> ledgers, long enoughBytes) {
    Set<Long> chosen = new HashSet<>();
    long bytes = 0;
    for (Usage usage :
        ledgers.stream().sorted(Comparator.comparingDouble(Usage::liveShare)).toList()) {
      if (bytes >= enoughBytes || usage.liveShare() >= 0.5) {
        break;
      }
      chosen.add(usage.ledger);
      bytes += usage.liveBytes;
    }
    return chosen;
  }

  /** Visits a file once, however many names it has. One with lost bytes cannot be copied. */
  private void forEachArchived(BiConsumer<FileNode, Archive> visitor) {
    Set<FileNode> linked = new HashSet<>();
    tree.names()
        .forEachDirectory((_, directory) -> {
          for (Node node : directory.nodes) {
            if (node instanceof FileNode file
                && file.archive != null
                && !store.lostBytes().isIncomplete(file)
                && (file.links == 1 || linked.add(file))) {
              visitor.accept(file, file.archive);
            }
          }
        });
  }

  /** The archive ledgers of deleted files that are still open. No snapshot lists them. */
  public Set<Long> ledgersOfDeletedFiles() {
    return tree.ledgersOfDeletedFiles();
  }
}
