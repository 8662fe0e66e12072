package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.LogRules;
import io.minikafka.partition.Backup;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One file of a snapshot.
 *
 * @param owner null if the file belongs to no partition
 * @param name relative to the owner's directory, or else to the data directory
 * @param bytes the length at the time of the cut
 * @param offsets present for a segment whose checksums are to be verified
 */
record SnapshotFile(@Nullable Owner owner, String name, long bytes, @Nullable OffsetRange offsets) {
  /** A partition at the time of the cut. */
  record Owner(
      String topic, PartitionId id, LogRules rules, long start, List<DamageRange> knownCorruption) {
    Backup.Problem problem(String message) {
      return new Backup.Problem(topic, id.partition(), message);
    }

    Backup.Problem corrupt(DamageRange range) {
      return problem(
          "offsets %d to %d are corrupt: %s".formatted(range.from(), range.last(), range.what()));
    }

    boolean isUnreported(DamageRange range) {
      return range.to() > start && knownCorruption.stream().noneMatch(range::overlaps);
    }
  }

  String archivePath() {
    return owner == null
        ? name
        : LogFiles.partition(Path.of(""), owner.id()).resolve(name).toString();
  }

  Path link(Path links) {
    return link(links, owner, name);
  }

  /** Partitions share one directory, because creating a directory costs an fsync. */
  static Path link(Path links, @Nullable Owner owner, String name) {
    return links.resolve(
        owner == null ? name : owner.id().topicId() + "_" + owner.id().partition() + "_" + name);
  }
}
