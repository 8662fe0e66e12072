package io.minikafka.log.recoverypoint;

import io.minikafka.directory.Backup;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.backup.FileCheck;
import io.minikafka.log.backup.FileOrigin;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.recoverypoint.store.ExtentChecksum;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.RecoveryPoint.Extent;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.IoSupplier;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies one changed file, and uploads the bytes that the bucket lacks. The file keeps the
 * extents at its start that are unchanged, and those whose local bytes are corrupt or unreadable.
 */
final class FileUpload implements Closeable {
  /** An extent below this size is uploaded again with the next one that is at least as large. */
  private static final int SMALL_EXTENT_BYTES = 256 << 10;

  /** In a file with more extents, that holds for every size. */
  private static final int MANY_EXTENTS = 16;

  private final IncrementalSnapshot snapshot;
  private final File file;
  private final UploadedFiles uploaded;
  private final PackWriter packs;
  private final ByteBuffer block;
  private final RecoveryPoint.File old;
  private final boolean appendedOnly;
  private final FileCheck check;
  private final List<Extent> extents = new ArrayList<>();

  /** The old extents replace a corrupt file, but only while the point lists that problem. */
  private boolean differsFromLocal;

  /** Concerns only this file, unlike the failure of a pack. */
  private static final class UnreadableException extends IOException {
    private static final long serialVersionUID = 1;

    UnreadableException(String path, IOException cause) {
      super(
          path
              + (cause instanceof NoSuchFileException
                  ? " is missing"
                  : " cannot be read: " + cause.getMessage()),
          cause);
    }
  }

  FileUpload(
      IncrementalSnapshot snapshot,
      File file,
      UploadedFiles uploaded,
      PackWriter packs,
      ByteBuffer block,
      Window window) {
    this.snapshot = snapshot;
    this.file = file;
    this.uploaded = uploaded;
    this.packs = packs;
    this.block = block;
    old =
        uploaded
            .get(file.path())
            .map(UploadedFiles.Entry::file)
            .orElse(new RecoveryPoint.File(file.path(), List.of()));
    appendedOnly = file.version() != null && uploaded.canKeep(file.path(), file.version());
    check = new FileCheck(snapshot.disk(), file, window, appendedOnly ? old.bytes() : 0);
  }

  /** Empty if the point omits the file. */
  Optional<RecoveryPoint.File> run(Consumer<Backup.Problem> problems) throws IOException {
    FileOrigin origin = file.origin();
    boolean rebuildable = origin != null && origin.isRebuildable();
    try {
      if (rebuildable && !reading(() -> FileCheck.isIntact(snapshot.disk(), file))) {
        return Optional.empty();
      }
      upload();
      Optional<Backup.Problem> problem = reading(check::finish);
      problem.ifPresent(problems);
      // Without a version, the next point verifies the file again.
      RecoveryPoint.File stored =
          remember(problem.isEmpty() && !differsFromLocal ? file.version() : null);
      packs.releaseWhenStored(file);
      return Optional.of(stored);
    } catch (UnreadableException e) {
      if (origin == null) {
        throw e;
      }
      if (rebuildable) {
        return Optional.empty();
      }
      problems.accept(origin.problem(e.getMessage() + "; check the disk"));
      return Optional.of(bytes(extents) > old.bytes() ? remember(null) : old)
          .filter(kept -> kept.bytes() > 0);
    }
  }

  private void upload() throws IOException {
    List<Extent> kept = appendedOnly ? old.extents() : unchangedStart();
    int merged = withoutSmallTail(new ArrayList<>(kept), file.bytes()).size();
    for (int i = merged; i < kept.size(); i++) {
      if (!isLocallyIntact(kept.get(i), bytes(kept.subList(0, i)))) {
        merged = i + 1;
      }
    }
    long position = 0;
    for (Extent extent : kept.subList(0, merged)) {
      if (uploaded.isRetired(extent) && isLocallyIntact(extent, position)) {
        add(position, position + extent.length());
      } else {
        extents.add(extent);
      }
      position += extent.length();
    }
    add(position, file.bytes());
  }

  private List<Extent> unchangedStart() throws IOException {
    long position = 0;
    for (int i = 0; i < old.extents().size(); i++) {
      Extent extent = old.extents().get(i);
      if (!matches(extent, position)) {
        FileOrigin origin = file.origin();
        boolean sameSegment =
            origin != null && (!origin.isCompacted() || old.bytes() == file.bytes());
        differsFromLocal = sameSegment && reading(check::isCorrupt);
        return differsFromLocal ? old.extents() : old.extents().subList(0, i);
      }
      position += extent.length();
    }
    return old.extents();
  }

  /** Merges like a binary counter, so that slow appends leave few extents at a small cost. */
  private static List<Extent> withoutSmallTail(List<Extent> kept, long fileBytes) {
    long newBytes = fileBytes - bytes(kept);
    while (!kept.isEmpty()
        && newBytes < Pack.MAX_BYTES
        && kept.getLast().length() <= newBytes
        && (kept.getLast().length() < SMALL_EXTENT_BYTES || kept.size() > MANY_EXTENTS)) {
      newBytes += kept.removeLast().length();
    }
    return kept;
  }

  private void add(long from, long to) throws IOException {
    for (long position = from; position < to; ) {
      int length = (int) Math.min(to - position, packs.freeBytes());
      extents.add(packs.add(file, position, length, checksum(position, length)));
      position += length;
      if (position < to && position > old.bytes()) {
        // If the link fails within a large file, the next attempt continues from here.
        remember(null);
      }
    }
  }

  private RecoveryPoint.File remember(@Nullable Object version) {
    var stored =
        extents.equals(old.extents())
            ? old
            : new RecoveryPoint.File(file.path(), List.copyOf(extents));
    // The task must not keep this object and its scan on the heap.
    UploadedFiles baseline = uploaded;
    packs.whenStored(() -> baseline.put(stored, version));
    return stored;
  }

  private boolean isLocallyIntact(Extent extent, long position) throws IOException {
    try {
      return matches(extent, position);
    } catch (UnreadableException e) {
      return false;
    }
  }

  private boolean matches(Extent extent, long position) throws IOException {
    return position + extent.length() <= file.bytes()
        && checksum(position, extent.length()) == extent.checksum();
  }

  private long checksum(long position, int length) throws IOException {
    return reading(() -> {
      ExtentChecksum checksum = new ExtentChecksum();
      for (int done = 0; done < length; done += block.limit()) {
        snapshot.read(
            file, block.clear().limit(Math.min(block.capacity(), length - done)), position + done);
        checksum.update(block.flip());
        // In step, because a cluster keeps only the last few blocks of an archive.
        check.advanceTo(position + done + block.limit());
      }
      return checksum.value();
    });
  }

  private <T> T reading(IoSupplier<T> read) throws IOException {
    try {
      return read.run();
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      throw new UnreadableException(file.path(), e);
    }
  }

  private static long bytes(List<Extent> extents) {
    return extents.stream().mapToLong(Extent::length).sum();
  }

  @Override
  public void close() throws IOException {
    check.close();
  }
}
