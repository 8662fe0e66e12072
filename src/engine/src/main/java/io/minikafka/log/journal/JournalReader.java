package io.minikafka.log.journal;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.JournalManifest;
import io.minikafka.log.file.JournalManifest.Fence;
import io.minikafka.log.file.LogFiles;
import io.minikafka.record.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads the entries that still apply, oldest first, and changes nothing.
 *
 * <p>A frame is fsynced before the next is written, so only the last can be torn. Both files are
 * searched to their ends: a gap in the sequence numbers is corruption, not the end of the journal.
 */
public final class JournalReader {
  /** Receives entries; the bytes are valid during the call. */
  public interface Visitor {
    void accept(JournalEntry entry, ByteBuffer bytes) throws IOException;
  }

  private final JournalManifest manifest;
  private final Map<PartitionId, List<Fence>> fences;
  private final Visitor visitor;
  private final List<String> problems = new ArrayList<>();
  private long expected;

  private JournalReader(JournalManifest manifest, Visitor visitor) {
    this.manifest = manifest;
    this.fences = manifest.fences().stream().collect(Collectors.groupingBy(Fence::id));
    this.visitor = visitor;
    this.expected = manifest.firstSequence();
  }

  /** Returns a description of each corrupt part. */
  public static List<String> read(Disk disk, Path data, JournalManifest manifest, Visitor visitor)
      throws IOException {
    JournalReader reader = new JournalReader(manifest, visitor);
    for (int i = 0; i < 2; i++) {
      Path path = LogFiles.journal(data, manifest.firstFile() ^ i);
      if (!disk.exists(path)) {
        reader.problems.add(path + " is missing");
        continue;
      }
      try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
        reader.scan(file);
      }
    }
    return reader.problems;
  }

  private void scan(DiskFile file) throws IOException {
    long size = file.size();
    // Any frame that starts in the first half of the window ends inside it.
    ByteBuffer window =
        ByteBuffer.allocate((int) Math.min(size, 2L * JournalFrame.MAX_BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    long start = 0;
    while (start < size) {
      file.read(window.clear(), start);
      window.flip();
      int at = 0;
      while (at < Math.min(size - start, JournalFrame.MAX_BYTES)) {
        int length = frameLength(window, at);
        if (length > 0) {
          visit(window.slice(at, length).order(ByteOrder.LITTLE_ENDIAN));
        }
        at += (int) JournalFrame.roundUp(Math.max(length, 1), JournalFrame.ALIGNMENT);
      }
      start += at;
    }
  }

  /** Returns 0 unless a valid frame starts here. */
  private int frameLength(ByteBuffer window, int at) {
    if (window.limit() - at < JournalFrame.HEADER_BYTES || window.getLong(at) != manifest.salt()) {
      return 0;
    }
    int length = window.getInt(at + JournalFrame.LENGTH);
    boolean valid =
        length >= JournalFrame.HEADER_BYTES
            && length <= window.limit() - at
            && window.getInt(at + JournalFrame.CRC)
                == Crc32c.of(window, at + JournalFrame.LENGTH, length - JournalFrame.LENGTH);
    return valid ? length : 0;
  }

  private void visit(ByteBuffer frame) throws IOException {
    long sequence = frame.getLong(JournalFrame.SEQUENCE);
    if (sequence < expected) {
      // Left from the file's previous use.
      return;
    }
    if (sequence > expected) {
      problems.add("journal frames %d to %d are corrupt".formatted(expected, sequence - 1));
    }
    expected = sequence + 1;
    frame.position(JournalFrame.HEADER_BYTES);
    while (frame.hasRemaining()) {
      JournalEntry entry = JournalEntry.read(frame);
      if (!isFenced(entry, sequence)) {
        visitor.accept(entry, frame.slice(frame.position(), entry.bytes()));
      }
      frame.position(frame.position() + entry.bytes());
    }
  }

  private boolean isFenced(JournalEntry entry, long sequence) {
    for (Fence fence : fences.getOrDefault(entry.id(), List.of())) {
      if (sequence <= fence.sequence() && entry.segmentBase() < fence.offset()) {
        return true;
      }
    }
    return false;
  }
}
