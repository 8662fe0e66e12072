package io.minikafka.log.remote;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.MetadataEnvelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The partition file {@code remote}. It exists only while the partition has remote segments.
 *
 * @param logEpoch at least the epoch of every batch in the segments, which recovery does not read
 * @param segments oldest first, without a gap
 */
public record RemoteManifest(int logEpoch, List<RemoteSegment> segments) {
  public static final RemoteManifest EMPTY = new RemoteManifest(0, List.of());

  private static final MetadataEnvelope ENVELOPE = new MetadataEnvelope("MKL1", 1);
  private static final Codec<RemoteManifest> BODY =
      Messages.of(
          RemoteManifest::new,
          field("logEpoch", Codecs.U32, RemoteManifest::logEpoch),
          field("segments", Codecs.list(RemoteSegment.CODEC), RemoteManifest::segments));

  public RemoteManifest {
    for (int i = 0; i < segments.size(); i++) {
      RemoteSegment segment = segments.get(i);
      if (segment.baseOffset() < 0
          || segment.nextOffset() <= segment.baseOffset()
          || segment.bytes() <= 0
          || (i > 0 && segment.baseOffset() != segments.get(i - 1).nextOffset())) {
        throw new MalformedException(
            "the segment at offset %d has invalid bounds".formatted(segment.baseOffset()));
      }
    }
  }

  /**
   * Returns {@link #EMPTY} if there is no file.
   *
   * @throws IOException also if the file is corrupt or has a newer format
   */
  public static RemoteManifest load(Disk disk, Path partition) throws IOException {
    return read(disk, LogFiles.remote(partition));
  }

  public static RemoteManifest read(Disk disk, Path file) throws IOException {
    Optional<ByteBuffer> content =
        disk.exists(file) ? AtomicFile.read(disk, file) : Optional.empty();
    return content.isEmpty() ? EMPTY : decode(file, content.get());
  }

  public static RemoteManifest decode(Path file, ByteBuffer content) throws IOException {
    try {
      return BODY.readAll(ENVELOPE.decode(file, content).body());
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(file, e.getMessage()), e);
    }
  }

  public ByteBuffer encode() {
    return ENVELOPE.encode(0, BODY, this);
  }

  /** Replaces or deletes the file atomically. The caller must then fsync the directory. */
  public void write(Disk disk, Path partition) throws IOException {
    if (segments.isEmpty()) {
      disk.delete(LogFiles.remote(partition));
    } else {
      AtomicFile.replaceName(disk, LogFiles.remote(partition), encode());
    }
  }

  /** Without the segments that lie wholly below an offset. */
  public RemoteManifest from(long start) {
    return new RemoteManifest(
        logEpoch, segments.stream().filter(s -> s.nextOffset() > start).toList());
  }

  /** The offset after the last segment; 0 if there is none. */
  public long end() {
    return segments.isEmpty() ? 0 : segments.getLast().nextOffset();
  }
}
