package io.minikafka.log.file;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U64;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.NewerVersionException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The offsets and epochs of all logs at one moment, saved so that startup need not scan whole logs.
 *
 * <pre>
 * u32 magic "MKC1" · u16 version · u16 flags (1 clean, 2 ignored) · u64 number · u32 n · n × entry · u32 crc32c
 * entry: id topic · u32 partition · u32 logEpoch · u64 start · u64 durable · u64 openOffset
 *        u64 end · u32 endPosition · u32 lastMarkerCrc
 * </pre>
 *
 * @param version the {@link FormatVersion} of the data directory
 * @param number the checkpoint's sequence number, from 1
 * @param clean whether it marks a clean shutdown: every log was fsynced and closed
 * @param entries one per log, in any order
 */
public record Checkpoint(int version, long number, boolean clean, List<CheckpointEntry> entries) {
  private static final MetadataEnvelope ENVELOPE =
      new MetadataEnvelope("MKC1", FormatVersion.LATEST);
  private static final int FLAG_CLEAN = 1;

  private static final Codec<CheckpointEntry> ENTRY =
      Messages.of(
          (topic, partition, epoch, start, durable, open, end, endPosition, crc) ->
              new CheckpointEntry(
                  new PartitionId(topic, partition),
                  epoch,
                  start,
                  durable,
                  open,
                  end,
                  endPosition,
                  crc),
          field("topic", ID, (CheckpointEntry e) -> e.id().topicId()),
          field("partition", U32, (CheckpointEntry e) -> e.id().partition()),
          field("logEpoch", U32, CheckpointEntry::logEpoch),
          field("start", U64, CheckpointEntry::start),
          field("durable", U64, CheckpointEntry::durable),
          field("openOffset", U64, CheckpointEntry::openOffset),
          field("end", U64, CheckpointEntry::end),
          field("endPosition", U32, CheckpointEntry::endPosition),
          field("lastMarkerCrc", U32, CheckpointEntry::lastMarkerCrc));

  private static Codec<Checkpoint> body(int version, int flags) {
    boolean clean = (flags & FLAG_CLEAN) != 0;
    return Messages.of(
        (number, entries) -> new Checkpoint(version, number, clean, entries),
        field("number", I64, Checkpoint::number),
        field("entries", list(ENTRY), Checkpoint::entries));
  }

  public ByteBuffer encode() {
    int flags = clean ? FLAG_CLEAN : 0;
    return ENVELOPE.withVersion(version).encode(flags, body(version, flags), this);
  }

  /** Throws {@link MalformedException} if the bytes are corrupt. */
  public static Checkpoint decode(Path file, ByteBuffer bytes) throws NewerVersionException {
    MetadataEnvelope.Contents contents = ENVELOPE.decode(file, bytes);
    Checkpoint checkpoint = body(contents.version(), contents.flags()).readAll(contents.body());
    if (!checkpoint.entries.stream().allMatch(Checkpoint::isPossible)) {
      throw new MalformedException("an entry has a negative value");
    }
    return checkpoint;
  }

  private static boolean isPossible(CheckpointEntry entry) {
    return entry.logEpoch() >= 0
        && entry.start() >= 0
        && entry.durable() >= 0
        && entry.openOffset() >= 0
        && entry.end() >= 0
        && entry.endPosition() >= 0;
  }
}
