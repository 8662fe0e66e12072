package io.minikafka.log.file;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.Utf8Paths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Builds and parses the names of the files and directories in a data directory.
 *
 * <pre>
 * &lt;data&gt;/lock
 * &lt;data&gt;/checkpoint, checkpoint.previous, reserve
 * &lt;data&gt;/journal, journal.0, journal.1
 * &lt;data&gt;/meta/&lt;name&gt;
 * &lt;data&gt;/quarantine/, set-aside/, bucket-cache/
 * &lt;data&gt;/&lt;topic id&gt;/&lt;partition&gt;/&lt;base offset, 20 digits&gt;.log, .index, .timeindex
 * &lt;data&gt;/&lt;topic id&gt;/&lt;partition&gt;/spare.log, damage, compaction, remote
 * &lt;data&gt;/&lt;topic id&gt;/&lt;partition&gt;/&lt;base offset&gt;.cleaned, &lt;base offset&gt;-&lt;next offset&gt;.swap
 * </pre>
 *
 * <p>Stateless; any thread.
 */
public final class LogFiles {
  public static final String LOG = ".log";
  static final String OFFSET_INDEX = ".index";
  static final String TIME_INDEX = ".timeindex";
  static final String TEMPORARY = ".tmp";

  /** An empty file, created in advance, that a roll renames to the next segment. */
  static final String SPARE = "spare.log";

  /** A compacted segment that is being written. */
  public static final String CLEANED = ".cleaned";

  /**
   * A compacted segment that is complete, and takes the place of the segments in its offset range.
   */
  public static final String SWAP = ".swap";

  /** This suffix is reserved, but no file has it; see {@link ProducerSnapshotFile}. */
  static final String PRODUCERS = ".producers";

  private static final String KAFKA_BATCHES = "kafka-batches";
  private static final int DIGITS = 20;

  private LogFiles() {}

  public static Path lock(Path data) {
    return data.resolve("lock");
  }

  public static Path checkpoint(Path data) {
    return data.resolve("checkpoint");
  }

  public static Path previousCheckpoint(Path data) {
    return data.resolve("checkpoint.previous");
  }

  /** Returns the path that {@code file} has while it is being written. */
  static Path temporary(Path file) {
    return file.resolveSibling(file.getFileName() + TEMPORARY);
  }

  /** See {@link Reserve}. */
  public static Path reserve(Path data) {
    return data.resolve("reserve");
  }

  /** The snapshot of a running backup. */
  public static Path backupLinks(Path data) {
    return data.resolve("backup-links" + TEMPORARY);
  }

  /** Local copies of parts of remote segments. */
  public static Path bucketCache(Path data) {
    return data.resolve("bucket-cache");
  }

  public static Path journalManifest(Path data) {
    return data.resolve("journal");
  }

  public static Path journal(Path data, int index) {
    return data.resolve("journal." + index);
  }

  public static Path meta(Path data) {
    return data.resolve("meta");
  }

  /** The directory for copies of bytes that recovery or a repair removed. */
  public static Path quarantine(Path data) {
    return data.resolve("quarantine");
  }

  /** The directory to which {@link UnrecognizedFiles} moves files. */
  public static Path setAside(Path data) {
    return data.resolve("set-aside");
  }

  /**
   * Returns the path for a copy of bytes removed from a segment.
   *
   * @param position where the bytes began in the segment
   * @param ordinal distinguishes copies from the same position
   */
  static Path quarantined(Path data, PartitionId id, long base, int position, int ordinal) {
    return quarantine(data)
        .resolve(
            String.format(
                Locale.ROOT,
                "%s-%s-%s-%d-%d.cut",
                id.topicId(),
                Integer.toUnsignedString(id.partition()),
                segmentName(base),
                position,
                ordinal));
  }

  public static Path topic(Path data, UUID topicId) {
    return data.resolve(topicId.toString());
  }

  public static Path partition(Path data, PartitionId id) {
    return topic(data, id.topicId()).resolve(Integer.toUnsignedString(id.partition()));
  }

  /** Parses a topic directory's name, accepting only the spelling that {@link #topic} produces. */
  public static Optional<UUID> topicId(String name) {
    if (name.length() != 36) {
      return Optional.empty();
    }
    try {
      UUID id = UUID.fromString(name);
      return id.toString().equals(name) ? Optional.of(id) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the broker uses this name in the data directory. */
  public static boolean belongsInData(String name) {
    return topicId(name).isPresent()
        || Set.of(
                "lock",
                "checkpoint",
                "checkpoint.previous",
                "checkpoint" + TEMPORARY,
                "reserve",
                "journal",
                "journal" + TEMPORARY,
                "journal.0",
                "journal.1",
                "meta",
                "bucket-cache",
                "quarantine",
                "set-aside")
            .contains(name);
  }

  /** Returns whether the name is a partition number in its canonical spelling. */
  public static boolean isPartition(String name) {
    try {
      int partition = Integer.parseInt(name);
      return partition >= 0 && Integer.toString(partition).equals(name);
    } catch (NumberFormatException e) {
      return false;
    }
  }

  public static Path log(Path partition, long baseOffset) {
    return partition.resolve(logName(baseOffset));
  }

  public static String logName(long baseOffset) {
    return segmentName(baseOffset) + LOG;
  }

  public static void deleteIndexes(Disk disk, Path partition, long baseOffset) throws IOException {
    disk.delete(offsetIndex(partition, baseOffset));
    disk.delete(timeIndex(partition, baseOffset));
  }

  public static Path offsetIndex(Path partition, long baseOffset) {
    return partition.resolve(segmentName(baseOffset) + OFFSET_INDEX);
  }

  public static Path timeIndex(Path partition, long baseOffset) {
    return partition.resolve(segmentName(baseOffset) + TIME_INDEX);
  }

  public static Path spare(Path partition) {
    return partition.resolve(SPARE);
  }

  /**
   * Parses the base offset in a segment file's name.
   *
   * @param suffix {@link #LOG}, {@link #OFFSET_INDEX} or {@link #TIME_INDEX}
   * @return empty unless the name is a 20-digit number (at most 2⁶³−1) followed by the suffix
   */
  public static OptionalLong baseOffset(String name, String suffix) {
    if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix)) {
      return OptionalLong.empty();
    }
    String digits = name.substring(0, DIGITS);
    for (int i = 0; i < DIGITS; i++) {
      if (digits.charAt(i) < '0' || digits.charAt(i) > '9') {
        return OptionalLong.empty();
      }
    }
    try {
      return OptionalLong.of(Long.parseLong(digits));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  public static boolean isSegmentOrIndex(String name) {
    return Stream.of(LOG, OFFSET_INDEX, TIME_INDEX)
        .anyMatch(suffix -> baseOffset(name, suffix).isPresent());
  }

  public static Path cleaned(Path partition, long baseOffset) {
    return partition.resolve(segmentName(baseOffset) + CLEANED);
  }

  public static Path swap(Path partition, OffsetRange range) {
    return partition.resolve(segmentName(range.from()) + "-" + segmentName(range.to()) + SWAP);
  }

  /** The offsets in the name of a {@link #SWAP} file; empty for any other name. */
  public static Optional<OffsetRange> swapRange(String name) {
    if (name.length() < DIGITS + 1 || name.charAt(DIGITS) != '-') {
      return Optional.empty();
    }
    OptionalLong from = baseOffset(name.substring(0, DIGITS), "");
    OptionalLong to = baseOffset(name.substring(DIGITS + 1), SWAP);
    return from.isPresent() && to.isPresent() && from.getAsLong() < to.getAsLong()
        ? Optional.of(new OffsetRange(from.getAsLong(), to.getAsLong()))
        : Optional.empty();
  }

  /** See {@link CompactionFile}. */
  public static Path compaction(Path partition) {
    return partition.resolve("compaction");
  }

  /** The list of a log's remote segments. */
  public static Path remote(Path partition) {
    return partition.resolve("remote");
  }

  /** See {@link DamageFile}. */
  public static Path damage(Path partition) {
    return partition.resolve("damage");
  }

  /** Returns whether the broker uses this name in a partition's directory. */
  static boolean belongsInPartition(String name) {
    String whole =
        name.endsWith(TEMPORARY) ? name.substring(0, name.length() - TEMPORARY.length()) : name;
    return whole.equals(SPARE)
        || whole.equals("damage")
        || whole.equals("remote")
        || name.equals(KAFKA_BATCHES)
        || TransactionFiles.owns(whole)
        || whole.equals("compaction")
        || swapRange(name).isPresent()
        || Stream.of(LOG, OFFSET_INDEX, TIME_INDEX, PRODUCERS, CLEANED)
            .anyMatch(suffix -> baseOffset(whole, suffix).isPresent());
  }

  /**
   * Converts the digits in the name of a partition's file to ASCII. Other paths are returned
   * unchanged. Releases up to 0.7.0 wrote offsets with the digits of their locale.
   */
  public static String withAsciiDigits(String path) {
    if (Utf8Paths.isAscii(path)) {
      return path;
    }
    StringBuilder ascii = new StringBuilder(path);
    int nameStart = path.lastIndexOf('/') + 1;
    for (int i = nameStart; i < path.length(); i++) {
      int digit = Character.digit(path.charAt(i), 10);
      if (digit >= 0) {
        ascii.setCharAt(i, Character.forDigit(digit, 10));
      }
    }
    return belongsInPartition(ascii.substring(nameStart)) ? ascii.toString() : path;
  }

  /**
   * The file that marks a log with Kafka batches. See also {@link TransactionFiles#markKafkaFlag}.
   */
  public static Path kafkaBatches(Path partition) {
    return partition.resolve(KAFKA_BATCHES);
  }

  /**
   * The empty file that marks a directory as restored from a backup. It exists until the old group
   * members and transactional producers are fenced.
   */
  public static Path restored(Path data) {
    return meta(data).resolve("restored.flag");
  }

  /**
   * The path to which {@link #restored} is renamed after the fencing. The file is kept, because a
   * directory that was ever restored must not assign schema IDs from 1 again.
   */
  public static Path restoredEarlier(Path data) {
    return meta(data).resolve("restored-earlier.flag");
  }

  static String segmentName(long baseOffset) {
    if (baseOffset < 0) {
      throw new IllegalArgumentException("negative base offset " + baseOffset);
    }
    return String.format(Locale.ROOT, "%020d", baseOffset);
  }
}
