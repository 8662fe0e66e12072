package io.minikafka.log.backup;

import static io.minikafka.log.backup.ExtractedFiles.STAGED_CHECKPOINT;

import io.minikafka.directory.Backup;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.LogFiles;
import io.minikafka.permissions.SystemFiles;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Extracts an archive or recovery point into an empty directory, all or nothing.
 *
 * <p>The directory may be a mount point, which cannot be renamed into place. Instead, a placeholder
 * checkpoint with the highest format version keeps every broker release out, and one rename
 * replaces it when everything else is durable.
 */
public final class Restore {

  /** A file in an otherwise empty directory, whose broker has found its prefix's owner running. */
  public static final String COPY_MARK = "refused-as-copy";

  /** What a restore that was killed at its very start leaves. */
  private static final Set<String> IGNORED =
      Set.of("lock", "checkpoint.tmp", "bucket-cache", COPY_MARK);

  private final Disk disk;
  private final Path data;

  /** What is restored: an archive or a recovery point. */
  public interface Source {
    /** Passes on the manifest and then all files. */
    void read(ArchiveReader.Listener out) throws IOException;

    /**
     * Runs when all files are durable, as the last step that can make the restore fail.
     *
     * @return false if the files are out of date; they are then deleted, and the source is read
     *     again
     */
    default boolean finish(ExtractedFiles files) throws IOException {
      return true;
    }

    /** Fails at once if the stream is not an archive. */
    static Source of(InputStream archive) throws IOException {
      byte[] magic = archive.readNBytes(Integer.BYTES);
      new ArchiveReader().read(new ByteArrayInputStream(magic));
      return out -> {
        ArchiveReader reader = new ArchiveReader(out);
        reader.read(new SequenceInputStream(new ByteArrayInputStream(magic), archive));
        reader.finish();
      };
    }
  }

  /** Changes the metadata of a restore that may lack later writes, before a broker can start. */
  public interface LossStep {
    LossStep NONE = _ -> {};

    void run(MetaStore meta) throws IOException;
  }

  public Restore(Disk disk, Path data) {
    this.disk = disk;
    this.data = data.toAbsolutePath().normalize();
  }

  /** Whether a restore into the directory began and did not finish. */
  public boolean isIncomplete() throws IOException {
    Path checkpoint = LogFiles.checkpoint(data);
    return disk.isRegularFile(checkpoint)
        && AtomicFile.read(disk, checkpoint).filter(Restore::isPlaceholder).isPresent();
  }

  /** Whether a broker has used the directory, or a restore into it has finished. */
  public boolean hasData() throws IOException {
    return disk.isDirectory(data)
        && !isIncomplete()
        && disk.list(data).stream()
            .anyMatch(name -> isExtracted(name) || name.equals("checkpoint"));
  }

  /** Whether these bytes of a checkpoint mark an incomplete restore. */
  public static boolean isPlaceholder(ByteBuffer checkpoint) {
    return checkpoint.equals(placeholder());
  }

  public void run(InputStream archive, ArchiveReader.Listener... progress) throws IOException {
    run(out -> Source.of(archive).read(out), progress);
  }

  /** Durable when this returns. On failure, everything extracted is removed. */
  public void run(Source source, ArchiveReader.Listener... progress) throws IOException {
    if (disk.exists(data) && !disk.isDirectory(data)) {
      throw new IOException(data + " is not a directory");
    }
    disk.createDirectories(data);
    // Also checked before locking, to leave no lock file in a directory that is refused.
    requireEmpty();
    try (var _ = disk.lock(LogFiles.lock(data))) {
      requireEmpty();
      disk.restrictAccess(data, _ -> true);
      try {
        deleteExtracted();
        AtomicFile.replace(disk, LogFiles.checkpoint(data), placeholder());
        while (!extract(source, progress)) {
          deleteExtracted();
        }
      } catch (IOException | RuntimeException e) {
        rollBack(e);
        throw e;
      }
      disk.rename(data.resolve(STAGED_CHECKPOINT), LogFiles.checkpoint(data));
      disk.forceDirectory(data);
    }
  }

  private void requireEmpty() throws IOException {
    boolean retry = isIncomplete();
    for (String name : disk.list(data)) {
      if (!IGNORED.contains(name)
          && !SystemFiles.contains(name)
          && !(retry && (isExtracted(name) || name.equals("checkpoint")))) {
        throw new IOException(
            "%s is not empty: it contains '%s'; nothing was changed"
                .formatted(disk.replication().isPresent() ? "the cluster" : data, name));
      }
    }
  }

  private boolean extract(Source source, ArchiveReader.Listener... progress) throws IOException {
    try (Extractor extractor = new Extractor()) {
      source.read(new Listeners(Stream.concat(Stream.of(extractor), Stream.of(progress)).toList()));
      extractor.finish();
    }
    markRestored();
    return source.finish(new ExtractedFiles(disk, data));
  }

  /** Tells the first start to remove group members and fence producers. Archives may lack it. */
  private void markRestored() throws IOException {
    if (!disk.exists(LogFiles.restored(data))) {
      disk.createDirectories(LogFiles.meta(data));
      try (DiskFile flag = disk.open(LogFiles.restored(data), Disk.Mode.CREATE)) {
        flag.force();
      }
      disk.forceDirectory(LogFiles.meta(data));
    }
  }

  private void rollBack(Exception cause) {
    try {
      deleteExtracted();
      // Without the placeholder, a standby would take over at once and serve an empty cluster.
      if (disk.replication().isEmpty()) {
        disk.delete(LogFiles.checkpoint(data));
        disk.delete(LogFiles.lock(data));
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private void deleteExtracted() throws IOException {
    for (String name : disk.list(data)) {
      if (isExtracted(name)) {
        Disk.deleteTree(disk, data.resolve(name));
      }
    }
    disk.forceDirectory(data);
  }

  private static boolean isExtracted(String name) {
    return name.equals("meta")
        || name.startsWith(STAGED_CHECKPOINT)
        || LogFiles.topicId(name).isPresent();
  }

  private static ByteBuffer placeholder() {
    return new Checkpoint(0xffff, 1, false, List.of()).encode();
  }

  record Listeners(List<ArchiveReader.Listener> all) implements ArchiveReader.Listener {
    @Override
    public void onManifest(Backup.Manifest manifest) throws IOException {
      for (ArchiveReader.Listener listener : all) {
        listener.onManifest(manifest);
      }
    }

    @Override
    public void onFile(String path) throws IOException {
      for (ArchiveReader.Listener listener : all) {
        listener.onFile(path);
      }
    }

    @Override
    public void onData(ByteBuffer bytes) throws IOException {
      for (ArchiveReader.Listener listener : all) {
        listener.onData(bytes.duplicate());
      }
    }

    @Override
    public void onProblem(Backup.Problem problem) {
      all.forEach(listener -> listener.onProblem(problem));
    }

    @Override
    public void onWarning(String message) {
      all.forEach(listener -> listener.onWarning(message));
    }
  }

  private final class Extractor implements ArchiveReader.Listener, Closeable {
    private Path directory = data;
    private @Nullable DiskFile output;
    private long position;

    @Override
    public void onManifest(Backup.Manifest manifest) throws IOException {
      if (manifest.formatVersion() > FormatVersion.LATEST) {
        throw new IOException(
            "the archive has data format version %d and this build supports up to %d; use a newer minikafka"
                .formatted(manifest.formatVersion(), FormatVersion.LATEST));
      }
    }

    @Override
    public void onFile(String path) throws IOException {
      if (!ArchiveFormat.isValidPath(path)) {
        throw new IOException("the backup is corrupt: invalid path '%.200s'".formatted(path));
      }
      finishFile();
      Path file = new ExtractedFiles(disk, data).resolve(path);
      Path parent = Objects.requireNonNull(file.getParent());
      if (!parent.equals(directory)) {
        disk.forceDirectory(directory);
        disk.createDirectories(parent);
        directory = parent;
      }
      output = disk.open(file, Disk.Mode.CREATE);
      position = 0;
    }

    @Override
    public void onData(ByteBuffer bytes) throws IOException {
      int length = bytes.remaining();
      Objects.requireNonNull(output).write(bytes, position);
      position += length;
    }

    void finish() throws IOException {
      finishFile();
      disk.forceDirectory(directory);
      if (!disk.exists(data.resolve(STAGED_CHECKPOINT))) {
        throw new IOException("the archive is corrupt: it has no checkpoint");
      }
    }

    private void finishFile() throws IOException {
      if (output != null) {
        output.force();
        output.close();
      }
    }

    @Override
    public void close() throws IOException {
      if (output != null) {
        output.close();
      }
    }
  }
}
