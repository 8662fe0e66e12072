package io.minikafka.log.backup;

import io.minikafka.bucket.BucketException;
import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Turns a snapshot into an archive, with one file open at a time. It verifies segments as it copies
 * them, and removes each link once the file is copied.
 */
final class SnapshotArchiver implements Backup {
  private static final int BLOCK_BYTES = ArchiveFormat.MAX_PAYLOAD_BYTES;

  private final Backup.Manifest manifest;
  private final ArchiveFiles files;
  private final Queue<Backup.Problem> problems;
  private final ArchiveWriter writer;
  private final Window window = new Window();
  private boolean ended;

  // For the file at the head of the queue.
  private @Nullable DiskFile input;
  private @Nullable SegmentScan scan;
  private long position;

  SnapshotArchiver(ArchiveFiles files, Backup.Manifest manifest, List<Backup.Problem> problems) {
    this.manifest = manifest;
    this.files = files;
    this.problems = new ArrayDeque<>(problems);
    this.writer = new ArchiveWriter(manifest);
  }

  @Override
  public Optional<Backup.Chunk> read() throws IOException {
    if (ended) {
      return Optional.empty();
    }
    List<Backup.Problem> reported = new ArrayList<>();
    while (!ended && writer.bufferedBytes() < BLOCK_BYTES) {
      SnapshotFile file = files.first();
      if (!problems.isEmpty()) {
        reported.add(problems.remove());
        writer.problem(reported.getLast());
      } else if (file == null) {
        writer.end();
        ended = true;
      } else if (!copyOrReport(file)) {
        closeInput();
        files.releaseFirst();
      }
    }
    return Optional.of(new Backup.Chunk(manifest, writer.drain(), reported));
  }

  /** One unreadable partition must not prevent the backup of the others. */
  private boolean copyOrReport(SnapshotFile file) throws IOException {
    try {
      return copyBlock(file);
    } catch (IOException e) {
      SnapshotFile.Owner owner = file.owner();
      if (owner == null || e instanceof OpenFileLimitException || isOutage(e)) {
        throw e;
      }
      problems.add(
          owner.problem(
              "only %d of %d bytes of %s were copied: %s"
                  .formatted(position, file.bytes(), file.name(), e.getMessage())));
      return false;
    }
  }

  private static boolean isOutage(IOException e) {
    return e instanceof BucketException failure && !failure.isMissing();
  }

  /** Returns whether the file has more bytes. */
  private boolean copyBlock(SnapshotFile file) throws IOException {
    if (file.content() instanceof SnapshotFile.Generated(ByteBuffer bytes)) {
      if (position == 0) {
        writer.file(file.path());
      }
      int length = (int) Math.min(BLOCK_BYTES, file.bytes() - position);
      writer.data(bytes.slice((int) position, length));
      position += length;
      return position < file.bytes();
    }
    DiskFile in = input == null ? open(file) : input;
    int wanted = (int) Math.min(BLOCK_BYTES, file.bytes() - position);
    int read = writer.data(in, position, wanted);
    position += read;
    if (read < wanted) {
      throw new IOException("unexpected end of file");
    }
    verifyCopied(file);
    return position < file.bytes();
  }

  private DiskFile open(SnapshotFile file) throws IOException {
    DiskFile in =
        file.content() instanceof SnapshotFile.Remote(var lease)
            ? lease.file()
            : files.disk().open(((SnapshotFile.Linked) file.content()).link(), Disk.Mode.READ);
    input = in;
    writer.file(file.path());
    OffsetRange offsets = file.offsets();
    if (offsets != null && file.owner() != null) {
      window.open(in, (int) file.bytes());
      scan = new SegmentScan(window, file.owner().rules(), offsets.from(), offsets.to());
    }
    return in;
  }

  /** Keeps pace with the copy, so that each byte is read from the disk only once. */
  private void verifyCopied(SnapshotFile file) {
    SegmentScan running = scan;
    SnapshotFile.Owner owner = file.owner();
    if (running == null || owner == null) {
      return;
    }
    try {
      while (!running.isDone() && running.position() <= position) {
        running.step();
      }
      if (!running.isDone()) {
        return;
      }
    } catch (IOException e) {
      problems.add(
          owner.problem("%s cannot be verified: %s".formatted(file.name(), e.getMessage())));
    }
    running.damage().stream()
        .filter(owner::isUnreported)
        .map(owner::corrupt)
        .forEach(problems::add);
    scan = null;
  }

  private void closeInput() throws IOException {
    DiskFile open = input;
    input = null;
    scan = null;
    position = 0;
    // A remote segment's file belongs to its lease.
    SnapshotFile file = files.first();
    if (open != null && file != null && file.content() instanceof SnapshotFile.Linked) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    try (window) {
      closeInput();
    } finally {
      files.close();
    }
  }
}
