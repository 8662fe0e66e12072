package io.minikafka.log.backup;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import io.minikafka.partition.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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
  private final Disk disk;
  private final Path links;
  private final Backup.Manifest manifest;
  private final Queue<SnapshotFile> files;
  private final Queue<Backup.Problem> problems;
  private final ArchiveWriter writer;
  private final ByteBuffer block = ByteBuffer.allocate(ArchiveFormat.MAX_PAYLOAD_BYTES);
  private final Window window = new Window();
  private boolean ended;

  // For the file at the head of the queue.
  private @Nullable DiskFile input;
  private @Nullable SegmentScan scan;
  private long position;

  SnapshotArchiver(
      Disk disk,
      Path links,
      Backup.Manifest manifest,
      Queue<SnapshotFile> files,
      Queue<Backup.Problem> problems) {
    this.disk = disk;
    this.links = links;
    this.manifest = manifest;
    this.files = files;
    this.problems = problems;
    this.writer = new ArchiveWriter(manifest);
  }

  @Override
  public Optional<Backup.Chunk> read() throws IOException {
    if (ended) {
      return Optional.empty();
    }
    List<Backup.Problem> reported = new ArrayList<>();
    while (!ended && writer.bufferedBytes() < block.capacity()) {
      if (!problems.isEmpty()) {
        reported.add(problems.remove());
        writer.problem(reported.getLast());
      } else if (files.isEmpty()) {
        writer.end();
        ended = true;
      } else if (!copyOrReport(files.element())) {
        closeInput();
        disk.delete(files.remove().link(links));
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
      if (owner == null || e instanceof OpenFileLimitException) {
        throw e;
      }
      problems.add(
          owner.problem(
              "only %d of %d bytes of %s were copied: %s"
                  .formatted(position, file.bytes(), file.name(), e.getMessage())));
      return false;
    }
  }

  /** Returns whether the file has more bytes. */
  private boolean copyBlock(SnapshotFile file) throws IOException {
    DiskFile in = input == null ? open(file) : input;
    int wanted = (int) Math.min(block.capacity(), file.bytes() - position);
    int read = in.read(block.clear().limit(wanted), position);
    writer.data(block.flip());
    position += read;
    if (read < wanted) {
      throw new IOException("unexpected end of file");
    }
    verifyCopied(file);
    return position < file.bytes();
  }

  private DiskFile open(SnapshotFile file) throws IOException {
    DiskFile in = disk.open(file.link(links), Disk.Mode.READ);
    input = in;
    writer.file(file.archivePath());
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
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    try (window) {
      closeInput();
    } finally {
      Disk.deleteTree(disk, links);
    }
  }
}
