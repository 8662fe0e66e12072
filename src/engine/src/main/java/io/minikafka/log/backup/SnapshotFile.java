package io.minikafka.log.backup;

import io.minikafka.directory.Backup;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.OpenLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One file of a full backup.
 *
 * @param owner null if the file belongs to no partition
 * @param path relative to the data directory
 * @param bytes the length at the time of the cut
 * @param offsets present for a segment whose checksums are to be verified
 */
record SnapshotFile(
    @Nullable Owner owner,
    String path,
    long bytes,
    @Nullable OffsetRange offsets,
    Content content) {
  /** Where the bytes are kept until they are copied. */
  sealed interface Content {}

  record Linked(Path link) implements Content {}

  record Generated(ByteBuffer bytes) implements Content {}

  /** The lease keeps the segment's objects from being deleted. */
  record Remote(SegmentFile.Lease lease) implements Content {}

  /** A partition at the time of the cut. */
  record Owner(
      String topic,
      OpenLog log,
      int epoch,
      LogRules rules,
      long start,
      List<DamageRange> knownCorruption,
      boolean offline,
      boolean hasKafkaFlag) {
    Backup.Problem problem(String message) {
      return new Backup.Problem(topic, log.id().partition(), message);
    }

    Backup.Problem corrupt(DamageRange range) {
      return problem(
          "offsets %d to %d are corrupt: %s".formatted(range.from(), range.last(), range.what()));
    }

    boolean isUnreported(DamageRange range) {
      return range.to() > start && knownCorruption.stream().noneMatch(range::overlaps);
    }
  }

  String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
