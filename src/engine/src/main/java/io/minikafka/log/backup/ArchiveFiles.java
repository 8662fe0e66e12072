package io.minikafka.log.backup;

import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The files of a full backup that are still to be copied. Remote segments become ordinary segment
 * files, so that the archive needs no bucket.
 */
final class ArchiveFiles implements DirectorySnapshot.Collector, Closeable {
  private final LogContext context;
  private final List<Backup.Problem> problems;
  private final HardLinks links;
  private final Queue<SnapshotFile> files = new ArrayDeque<>();

  ArchiveFiles(LogContext context, List<Backup.Problem> problems) throws IOException {
    this.context = context;
    this.problems = problems;
    this.links = HardLinks.create(context, LogFiles.backupLinks(context.data()));
  }

  @Override
  public boolean addSegment(SnapshotFile.Owner owner, LogState state, LogState.View view)
      throws IOException {
    Optional<Path> link = links.add(view.segment().file().path());
    link.ifPresent(path -> files.add(segment(owner, view, new SnapshotFile.Linked(path))));
    return link.isPresent();
  }

  @Override
  public void addRemote(SnapshotFile.Owner owner, LogState state) throws IOException {
    if (!state.readable()) {
      problems.add(owner.problem("its remote segments were not copied"));
    }
    for (LogState.View view : state.views().filter(DirectorySnapshot::isRemote).toList()) {
      files.add(segment(owner, view, new SnapshotFile.Remote(view.segment().file().use())));
    }
  }

  private SnapshotFile segment(
      SnapshotFile.Owner owner, LogState.View view, SnapshotFile.Content content) {
    var offsets = new OffsetRange(view.segment().baseOffset(), view.nextOffset());
    return new SnapshotFile(
        owner, path(view.segment().file().path()), view.bytes(), offsets, content);
  }

  @Override
  public boolean add(@Nullable FileOrigin origin, Path file, @Nullable Object version)
      throws IOException {
    Optional<Path> link = links.add(file);
    if (link.isPresent()) {
      long bytes = disk().size(link.get());
      files.add(
          new SnapshotFile(
              origin == null ? null : origin.owner,
              path(file),
              bytes,
              null,
              new SnapshotFile.Linked(link.get())));
    }
    return link.isPresent();
  }

  @Override
  public void addGenerated(Path file, ByteBuffer content) {
    files.add(
        new SnapshotFile(
            null, path(file), content.remaining(), null, new SnapshotFile.Generated(content)));
  }

  private String path(Path file) {
    return context.data().relativize(file).toString();
  }

  @Override
  public long bytes() {
    return files.stream().mapToLong(SnapshotFile::bytes).sum();
  }

  Disk disk() {
    return context.disk();
  }

  /** Null after the last file. */
  @Nullable SnapshotFile first() {
    return files.peek();
  }

  void releaseFirst() throws IOException {
    switch (files.remove().content()) {
      case SnapshotFile.Linked(Path link) -> disk().delete(link);
      case SnapshotFile.Remote(var lease) -> lease.close();
      case SnapshotFile.Generated _ -> {}
    }
  }

  @Override
  public void close() throws IOException {
    for (SnapshotFile file = files.poll(); file != null; file = files.poll()) {
      if (file.content() instanceof SnapshotFile.Remote(var lease)) {
        lease.close();
      }
    }
    Disk.deleteTree(disk(), links.directory());
  }
}
