package io.minikafka.cluster.disk;

import io.minikafka.cluster.disk.Namespace.Directory;
import io.minikafka.cluster.disk.Namespace.Node;
import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import io.minikafka.log.file.LogFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** Chooses the files that archives and snapshots copy. The caller closes every copy. Any thread. */
public final class FileSelector {
  private final FileStore store;
  private final FileTree tree;

  /**
   * The data directory at one position of the shared log.
   *
   * @param listing the operations that create every name and refer to every archive
   * @param contents the files that have no archive
   * @param archiveLedgers the ledgers that {@code listing} refers to
   */
  public record Capture(
      long logPosition, List<Operation> listing, List<FileCopy> contents, Set<Long> archiveLedgers)
      implements AutoCloseable {
    @Override
    public void close() {
      contents.forEach(FileCopy::close);
    }
  }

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
      var capture =
          new Capture(endLedger.getAsLong(), new ArrayList<>(), new ArrayList<>(), new HashSet<>());
      Set<FileNode> seen = new HashSet<>();
      tree.names()
          .forEachDirectory(
              (path, directory) ->
                  directory.children.forEach(
                      (name, node) -> add(capture, Namespace.join(path, name), node, seen)));
      return capture;
    }
  }

  private void add(Capture capture, String path, Node node, Set<FileNode> seen) {
    switch (node) {
      case Directory _ -> capture.listing.add(new Operation.CreateDirectory(path));
      case FileNode file when !seen.add(file) ->
          capture.listing.add(new Operation.Link(file.id, path));
      case FileNode file -> {
        capture.listing.add(new Operation.CreateFile(file.id, path));
        Archive archive = file.archive;
        if (archive != null) {
          capture.listing.add(new Operation.SetArchive(file.id, file.length, archive));
          capture.archiveLedgers.add(archive.ledger());
        } else if (file.length > 0) {
          capture.contents.add(new FileCopy(store, file));
        }
      }
    }
  }

  /**
   * The sealed segments and their indexes that have no archive, in the order of their names. A
   * segment is sealed if its directory has a later one. A wrong guess costs only a download.
   */
  public List<FileCopy> sealed() {
    return segments(false);
  }

  /** Like {@link #sealed}, with the active segments. */
  public List<FileCopy> sealedAndActive() {
    return segments(true);
  }

  private List<FileCopy> segments(boolean withActive) {
    synchronized (tree) {
      Set<FileNode> files = new LinkedHashSet<>();
      tree.names().forEachDirectory((_, directory) -> addSegments(directory, withActive, files));
      return files.stream().map(file -> new FileCopy(store, file)).toList();
    }
  }

  private static void addSegments(Directory directory, boolean withActive, Set<FileNode> files) {
    String active = null;
    for (String name : directory.children.descendingKeySet()) {
      if (LogFiles.baseOffset(name, LogFiles.LOG).isPresent()) {
        active = name.substring(0, name.length() - LogFiles.LOG.length());
        break;
      }
    }
    if (active == null) {
      return;
    }
    (withActive ? directory.children : directory.children.headMap(active))
        .forEach(
            (name, node) -> {
              if (node instanceof FileNode file
                  && file.archive == null
                  && file.length > 0
                  && LogFiles.isSegmentOrIndex(name)) {
                files.add(file);
              }
            });
  }

  /** The files in archive ledgers of which more than half has been deleted. */
  public List<FileCopy> inSparseArchives() {
    synchronized (tree) {
      Map<Long, Long> liveBytes = new HashMap<>();
      for (FileNode file : tree.files()) {
        Archive archive = file.archive;
        if (archive != null) {
          liveBytes.merge(archive.ledger(), file.length, Long::sum);
        }
      }
      List<FileCopy> copies = new ArrayList<>();
      for (FileNode file : tree.files()) {
        Archive archive = file.archive;
        if (archive != null
            && 2 * liveBytes.getOrDefault(archive.ledger(), 0L) < archive.ledgerBytes()) {
          copies.add(new FileCopy(store, file));
        }
      }
      return copies;
    }
  }

  /** The archive ledgers of deleted files that are still open. No snapshot lists them. */
  public Set<Long> ledgersOfDeletedFiles() {
    return tree.ledgersOfDeletedFiles();
  }
}
