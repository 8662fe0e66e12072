package io.minikafka.log.backup;

import io.minikafka.directory.Backup;
import io.minikafka.log.state.LogState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a partition's file should hold, for a {@link FileCheck}. */
public final class FileOrigin {
  enum Kind {
    SEGMENT,
    OFFSET_INDEX,
    TIME_INDEX,
    /** It ends with its checksum, and the log can do without it. */
    DERIVED,
    /** It is stored as it is, because its partition is already listed as a problem. */
    UNVERIFIED
  }

  final SnapshotFile.Owner owner;
  final Kind kind;
  private final LogState.@Nullable View segment;

  FileOrigin(SnapshotFile.Owner owner, Kind kind, LogState.@Nullable View segment) {
    this.owner = owner;
    this.kind = kind;
    this.segment = segment;
  }

  LogState.View segment() {
    return Objects.requireNonNull(segment);
  }

  /** Whether a restored broker rebuilds the file if the point omits it. */
  public boolean isRebuildable() {
    return kind != Kind.SEGMENT && kind != Kind.UNVERIFIED;
  }

  /** Whether compaction may have replaced the file by one with other offsets. */
  public boolean isCompacted() {
    return owner.log().settings().cleanup().compacts();
  }

  public Backup.Problem problem(String message) {
    return owner.problem(message);
  }
}
