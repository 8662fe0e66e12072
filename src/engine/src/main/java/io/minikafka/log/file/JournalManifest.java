package io.minikafka.log.file;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The file that says which entries of the shared journal recovery must replay. The journal is a
 * sequence of numbered frames in two alternating files; see {@code JournalFrame}. Without the
 * manifest there is no journal.
 *
 * @param salt the number that starts every frame; clients do not know it, so a record value cannot
 *     pose as a frame
 * @param firstSequence the sequence number of the oldest frame that is still needed
 * @param firstFile the file that starts with that frame, 0 or 1
 */
public record JournalManifest(long salt, long firstSequence, int firstFile, List<Fence> fences) {
  private static final MetadataEnvelope ENVELOPE = new MetadataEnvelope("MKJ1", 1);
  private static final Codec<Fence> FENCE =
      Messages.of(
          (topic, partition, sequence, offset) ->
              new Fence(new PartitionId(topic, partition), sequence, offset),
          field("topic", Codecs.ID, (Fence fence) -> fence.id().topicId()),
          field("partition", Codecs.U32, (Fence fence) -> fence.id().partition()),
          field("sequence", Codecs.I64, Fence::sequence),
          field("offset", Codecs.I64, Fence::offset));
  private static final Codec<JournalManifest> BODY =
      Messages.of(
          JournalManifest::new,
          field("salt", Codecs.I64, JournalManifest::salt),
          field("firstSequence", Codecs.I64, JournalManifest::firstSequence),
          field("firstFile", Codecs.U32, JournalManifest::firstFile),
          field("fences", Codecs.list(FENCE), JournalManifest::fences));

  /**
   * Keeps recovery from replaying some of a partition's entries, for example into a segment that
   * compaction rewrote. An entry is skipped if its frame number is at most {@code sequence} and its
   * segment is below {@code offset}.
   */
  public record Fence(PartitionId id, long sequence, long offset) {
    private boolean covers(Fence other) {
      return id.equals(other.id) && sequence >= other.sequence && offset >= other.offset;
    }
  }

  public static Optional<JournalManifest> load(Disk disk, Path data) throws IOException {
    Path file = LogFiles.journalManifest(data);
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          BODY.readAll(ENVELOPE.decode(file, AtomicFile.read(disk, file).orElseThrow()).body()));
    } catch (MalformedException e) {
      throw new IOException(
          "%s is corrupt (%s); deleting it lets the broker start, but after a power failure that can lose recently acknowledged records"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  /** Replaces the file atomically, using reserved space if the disk is full. */
  public void save(Disk disk, Path data, Reserve reserve) throws IOException {
    Path file = LogFiles.journalManifest(data);
    reserve.runMakingRoom(
        () -> reserve.run(() -> AtomicFile.replace(disk, file, ENVELOPE.encode(0, BODY, this))));
  }

  /**
   * Adds fences, and drops the older fences that they make redundant, so that repeated compactions
   * do not grow the list.
   */
  public JournalManifest withFences(List<Fence> added) {
    List<Fence> all = new ArrayList<>(fences);
    all.removeIf(old -> added.stream().anyMatch(fence -> fence.covers(old)));
    all.addAll(added);
    return new JournalManifest(salt, firstSequence, firstFile, all);
  }

  /**
   * Drops the older journal file. The other file, which starts with frame {@code sequence}, becomes
   * the first.
   */
  public JournalManifest trimmedTo(long sequence) {
    return new JournalManifest(
        salt,
        sequence,
        1 - firstFile,
        fences.stream().filter(fence -> fence.sequence >= sequence).toList());
  }
}
