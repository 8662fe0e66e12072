package io.minikafka.log.backup;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.Backup.Manifest;
import io.minikafka.directory.Backup.Problem;
import java.util.regex.Pattern;

/**
 * The constants and payloads of an archive. Integers are little-endian.
 *
 * <pre>
 * archive: "MKA1", frames
 * frame:   u8 type, u32 length, payload, u32 crc32c
 * </pre>
 *
 * <p>The manifest is the first frame, and the empty end frame the last. A file frame has a {@code
 * str} path, and data frames continue that file. Problems may be anywhere in between. Each checksum
 * covers the type, length and payload of its own frame and of all earlier ones, so it also detects
 * missing and reordered frames.
 *
 * <p>Restore first writes an empty checkpoint with format version 65535, which every broker
 * refuses. It renames the archive's checkpoint over it once all other files are durable.
 */
public final class ArchiveFormat {
  /** "MKA1" in little-endian order. */
  static final int MAGIC = 0x31414b4d;

  static final int FRAME_HEADER_BYTES = 5;
  static final int MAX_PAYLOAD_BYTES = 256 << 10;

  // Frame types.
  static final byte MANIFEST = 1;
  static final byte FILE = 2;
  static final byte DATA = 3;
  static final byte PROBLEM = 4;
  static final byte END = 5;

  public static final Codec<Manifest> MANIFEST_PAYLOAD =
      Messages.of(
          Manifest::new,
          field("formatVersion", Codecs.U16, Manifest::formatVersion),
          field("createdMs", Codecs.I64, Manifest::createdMs),
          field("topics", Codecs.U32, Manifest::topics),
          field("partitions", Codecs.U32, Manifest::partitions),
          field("bytes", Codecs.U64, Manifest::bytes));

  public static final Codec<Problem> PROBLEM_PAYLOAD =
      Messages.of(
          Problem::new,
          field("topic", Codecs.STR, Problem::topic),
          field("partition", Codecs.U32, Problem::partition),
          field("message", Codecs.STR, Problem::message));

  private static final Pattern PATH =
      Pattern.compile(
          "checkpoint|(meta|[0-9a-f]{8}(-[0-9a-f]{4}){4}[0-9a-f]{8}/\\d+)/[a-z0-9][a-z0-9.-]*");

  private ArchiveFormat() {}

  /** Whether an archive may hold this path. None of them leaves the data directory. */
  static boolean isValidPath(String path) {
    return PATH.matcher(path).matches();
  }
}
