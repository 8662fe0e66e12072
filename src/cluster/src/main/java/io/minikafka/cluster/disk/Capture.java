package io.minikafka.cluster.disk;

import io.minikafka.cluster.disk.Namespace.Directory;
import io.minikafka.cluster.disk.Namespace.Node;
import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data directory at one position of the shared log. Writers wait while it is made, and it
 * covers every segment, so it only copies references and builds paths later. One thread.
 */
public final class Capture implements AutoCloseable {
  /** Receives the operations of the listing. */
  public interface Sink {
    void accept(Operation operation) throws IOException;
  }

  /** One directory. The arrays hold what may change in its files. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Listed(
      String path,
      List<String> names,
      List<Node> nodes,
      long[] lengths,
      @Nullable Archive[] archives) {}

  private final long logPosition;
  private final List<Listed> directories = new ArrayList<>();
  private final Set<FileNode> withSeveralNames = new HashSet<>();
  private final List<FileCopy> contents = new ArrayList<>();
  private final List<FileCopy> omitted = new ArrayList<>();

  /** The caller holds the tree's monitor. */
  Capture(long logPosition, FileStore store) {
    this.logPosition = logPosition;
    store.tree().names().forEachDirectory((path, directory) -> add(path, directory, store));
  }

  private void add(String path, Directory directory, FileStore store) {
    List<Node> nodes = List.copyOf(directory.nodes);
    long[] lengths = new long[nodes.size()];
    @Nullable Archive[] archives = new Archive[nodes.size()];
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i) instanceof FileNode file
          && (file.links == 1 || withSeveralNames.add(file))) {
        lengths[i] = file.length;
        archives[i] = file.archive;
        if (archives[i] == null && lengths[i] > 0) {
          contents.add(new FileCopy(store, file));
        }
      }
    }
    directories.add(new Listed(path, List.copyOf(directory.names), nodes, lengths, archives));
  }

  public long logPosition() {
    return logPosition;
  }

  /** The files whose bytes the snapshot must copy. */
  public List<FileCopy> contents() {
    return contents;
  }

  public long contentBytes() {
    return contents.stream().mapToLong(FileCopy::length).sum();
  }

  /**
   * Releases the segments that have been deleted since the capture. Replay deletes them too, so the
   * snapshot needs only their lengths, which a later truncation is checked against.
   */
  public void omitDeletedSegments() {
    Set<FileCopy> deleted = new HashSet<>();
    for (FileCopy file : contents) {
      if (file.isSegment() && file.isDeleted()) {
        file.close();
        deleted.add(file);
        omitted.add(file);
      }
    }
    contents.removeIf(deleted::contains);
  }

  /** The ledgers that the listing refers to. */
  public Set<Long> archiveLedgers() {
    Set<Long> ledgers = new HashSet<>();
    for (Listed directory : directories) {
      for (Archive archive : directory.archives) {
        if (archive != null) {
          ledgers.add(archive.ledger());
        }
      }
    }
    return ledgers;
  }

  /** Passes on the operations that create all files, except for the bytes of the contents. */
  public void list(Sink sink) throws IOException {
    Set<FileNode> created = new HashSet<>();
    for (Listed directory : directories) {
      for (int i = 0; i < directory.nodes.size(); i++) {
        String path = Namespace.join(directory.path, directory.names.get(i));
        switch (directory.nodes.get(i)) {
          case Directory _ -> sink.accept(new Operation.CreateDirectory(path));
          case FileNode file when withSeveralNames.contains(file) && !created.add(file) ->
              sink.accept(new Operation.Link(file.id, path));
          case FileNode file -> {
            sink.accept(new Operation.CreateFile(file.id, path));
            Archive archive = directory.archives[i];
            if (archive != null) {
              sink.accept(new Operation.SetArchive(file.id, directory.lengths[i], archive));
            }
          }
        }
      }
    }
    for (FileCopy file : omitted) {
      sink.accept(new Operation.Write(file.fileId(), file.length() - 1, ByteBuffer.allocate(1)));
    }
  }

  @Override
  public void close() {
    contents.forEach(FileCopy::close);
  }
}
