package io.minikafka.log.backup;

import io.minikafka.directory.Backup;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.Replication;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects an {@link IncrementalSnapshot}. Its files are verified later, outside the locks. */
final class ChangedFiles implements DirectorySnapshot.Collector {
  /** A larger file without a version is linked, and compared after the cut. */
  private static final int MAX_COMPARED_BYTES = 256 << 10;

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
    String path = path(file);
    if (hasVersion(file, path, view.bytes(), version)) {
      files.add(new File(path, view.bytes(), null, null, null, null));
      return view.segment() != state.content().active() || disk.isRegularFile(file);
    }
    // The upload reports a missing file if it needs any of its bytes.
    boolean linked = links.add(file).isPresent();
    var origin = new FileOrigin(owner, FileOrigin.Kind.SEGMENT, view);
    files.add(new File(path, view.bytes(), version, links.directory(), null, origin));
    return linked || view.bytes() > 0;
  }

  /** The list comes from the log's state, so that no damage to its file reaches the bucket. */
  @Override
  public void addRemote(SnapshotFile.Owner owner, LogState state) throws IOException {
    Path file = LogFiles.remote(owner.log().directory());
    if (state.isOffline()) {
      add(new FileOrigin(owner, FileOrigin.Kind.UNVERIFIED, null), file, null);
    } else if (state.content().remoteCount() > 0) {
      List<RemoteSegment> segments =
          state.content().remote().stream()
              .map(one -> Objects.requireNonNull(one.remote()))
              .toList();
      addGenerated(file, new RemoteManifest(state.epoch().number(), segments).encode());
    }
  }

  @Override
  public boolean had(Path file) {
    return baseline.storedPath(path(file)).isPresent();
  }

  @Override
  public void addMetadata(Path file, ByteBuffer content, LocalMeta.Stamp stamp) {
    files.add(new File(path(file), stamp.bytes(), stamp, null, content, null));
  }

  @Override
  public boolean keepMetadata(Path file, LocalMeta.Stamp stamp) {
    return baseline.canKeep(path(file), stamp)
        && files.add(new File(path(file), stamp.bytes(), null, null, null, null));
  }

  @Override
  public boolean add(@Nullable FileOrigin origin, Path file, @Nullable Object version)
      throws IOException {
    String path = path(file);
    if (MetadataFiles.CACHES.contains(file.getFileName().toString()) || !disk.isRegularFile(file)) {
      return false;
    }

    try {
      long bytes = disk.size(file);
      if (isUnchanged(file, bytes, version)) {
        files.add(new File(path, bytes, null, null, null, null));
        return true;
      }
    } catch (NoSuchFileException e) {
      return false;
    }
    Optional<Path> link = links.add(file);
    if (link.isPresent()) {
      long bytes = disk.size(link.get());
      Object sized = version == null ? null : new SizedVersion(version, bytes);
      files.add(new File(path, bytes, sized, links.directory(), null, origin));
    }
    return link.isPresent();
  }

  private boolean hasVersion(Path file, String path, long bytes, Object version)
      throws IOException {
    Replication replication = context.mode().replication();
    if (replication != null) {
      replication.archiveOf(file).ifPresent(at -> baseline.onArchived(path, bytes, version, at));
    }
    return baseline.hasVersion(path, bytes, version);
  }

  private boolean isUnchanged(Path file, long bytes, @Nullable Object version) throws IOException {
    if (version != null) {
      return hasVersion(file, path(file), bytes, new SizedVersion(version, bytes));
    }
    try {
      return bytes <= MAX_COMPARED_BYTES
          && AtomicFile.read(disk, file)
              .filter(content -> baseline.hasContent(path(file), content))
              .isPresent();
    } catch (IOException leftToTheUpload) {
      return false;
    }
  }

  @Override
  public void addGenerated(Path file, ByteBuffer content) {
    String path = path(file);
    ByteBuffer changed = baseline.hasContent(path, content) ? null : content;
    files.add(new File(path, content.remaining(), null, null, changed, null));
  }

  private String path(Path file) {
    String path = context.data().relativize(file).toString();
    return baseline.storedPath(path).orElse(path);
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
