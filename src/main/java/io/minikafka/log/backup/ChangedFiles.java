package io.minikafka.log.backup;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import io.minikafka.partition.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects an {@link IncrementalSnapshot}. A missing file of an online log fails it: a directory
 * that is being lost must not replace the last good recovery point.
 */
final class ChangedFiles implements DirectorySnapshot.Collector {
  /** A larger file without a version is linked, and compared after the cut. */
  private static final int MAX_COMPARED_BYTES = 256 << 10;

  /** Caches that change on an idle broker. */
  private static final Set<String> OMITTED = Set.of("meta/scrub", "meta/oauth-keys");

  private final LogContext context;
  private final Disk disk;
  private final IncrementalSnapshot.Baseline baseline;
  private final HardLinks links;
  private final List<File> files = new ArrayList<>();

  /** Within one log epoch, a segment is only appended to. */
  private record SegmentVersion(SegmentFile file, int epoch) {}

  private record SizedVersion(Object version, long bytes) {}

  ChangedFiles(LogContext context, IncrementalSnapshot.Baseline baseline) throws IOException {
    this.context = context;
    this.disk = context.disk();
    this.baseline = baseline;
    this.links = HardLinks.create(context, links(context.data()));
  }

  static Path links(Path data) {
    return data.resolve("recovery-links.tmp");
  }

  @Override
  public boolean addSegment(SnapshotFile.Owner owner, LogState state, LogState.View view)
      throws IOException {
    Path file = view.segment().file().path();
    var version = new SegmentVersion(view.segment().file(), state.epoch().number());
    Path link = null;
    if (!baseline.hasVersion(path(file), view.bytes(), version)) {
      link = links.add(file).orElseThrow(() -> missing(file));
    } else if (view.segment() == state.content().active() && !disk.isRegularFile(file)) {
      throw missing(file);
    }
    files.add(new File(path(file), view.bytes(), version, link, null, null));
    return true;
  }

  @Override
  public void addRemote(SnapshotFile.Owner owner, LogState state) throws IOException {
    Path file = LogFiles.remote(LogFiles.partition(context.data(), owner.id()));
    if (!add(owner, file, null) && state.views().anyMatch(DirectorySnapshot::isRemote)) {
      throw missing(file);
    }
  }

  private static IOException missing(Path file) {
    return new IOException(file + " is missing");
  }

  @Override
  public boolean add(SnapshotFile.@Nullable Owner owner, Path file, @Nullable Object version)
      throws IOException {
    String path = path(file);
    if (OMITTED.contains(path) || !disk.isRegularFile(file)) {
      return false;
    }
    Backup.Problem offline = owner != null && owner.offline() ? owner.problem("") : null;
    try {
      long bytes = disk.size(file);
      if (isUnchanged(file, bytes, version)) {
        files.add(new File(path, bytes, null, null, null, offline));
        return true;
      }
    } catch (NoSuchFileException e) {
      return false;
    }
    Optional<Path> link = links.add(file);
    if (link.isPresent()) {
      long bytes = disk.size(link.get());
      Object sized = version == null ? null : new SizedVersion(version, bytes);
      files.add(new File(path, bytes, sized, link.get(), null, offline));
    }
    return link.isPresent();
  }

  private boolean isUnchanged(Path file, long bytes, @Nullable Object version) throws IOException {
    if (version != null) {
      return baseline.hasVersion(path(file), bytes, new SizedVersion(version, bytes));
    }
    return bytes <= MAX_COMPARED_BYTES
        && AtomicFile.read(disk, file)
            .filter(content -> baseline.hasContent(path(file), content))
            .isPresent();
  }

  @Override
  public void addGenerated(Path file, ByteBuffer content) {
    files.add(new File(path(file), content.remaining(), null, null, content, null));
  }

  private String path(Path file) {
    return context.data().relativize(file).toString();
  }

  @Override
  public long bytes() {
    return files.stream().mapToLong(File::bytes).sum();
  }

  IncrementalSnapshot toSnapshot(
      Backup.Manifest manifest, List<Backup.Problem> problems, List<LogSummary> logs) {
    files.sort(Comparator.comparing(File::path));
    return new IncrementalSnapshot(disk, links.directory(), manifest, files, problems, logs);
  }
}
