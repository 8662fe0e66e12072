package io.minikafka.group.codec;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import java.util.function.BiFunction;

/**
 * Stores negative commits without raising the format, although release 0.4.0 rejects them.
 *
 * <p>The substitute is a commit of the log start, from which a consumer of an older release skips
 * nothing. Its metadata starts with {@code minikafka-offset:STORED:ACTUAL:}. That applies only
 * while the commit has the offset STORED, because an older release may move it and keep the
 * metadata.
 */
public final class NegativeCommits {
  private static final String PREFIX = "minikafka-offset:";

  private NegativeCommits() {}

  /**
   * @param substitute whether the directory's format lacks negative offsets
   */
  public static GroupRecord toStored(
      GroupRecord record, boolean substitute, GroupEvent.LogStarts starts) {
    return map(
        record,
        (partition, commit) -> {
          if (substitute && !commit.isPosition()) {
            return wrap(commit, starts.start(partition).orElse(0));
          }
          // A client's own metadata must not be taken for a substitute.
          return isWrapped(commit) ? wrap(commit, commit.offset()) : commit;
        });
  }

  public static GroupRecord fromStored(GroupRecord record) {
    return map(record, (_, commit) -> isWrapped(commit) ? unwrap(commit) : commit);
  }

  private static GroupRecord map(
      GroupRecord record, BiFunction<PartitionId, CommittedOffset, CommittedOffset> change) {
    if (record instanceof GroupRecord.Commit(var key, var commit)) {
      return new GroupRecord.Commit(key, change.apply(key.partition(), commit));
    }
    if (record instanceof GroupRecord.Reset(var key, var reset)) {
      var previous = reset.previous().map(commit -> change.apply(key.partition(), commit));
      return new GroupRecord.Reset(
          key, new ResetOffset(reset.resetAtMs(), reset.offset(), previous));
    }
    return record;
  }

  private static boolean isWrapped(CommittedOffset commit) {
    return commit.metadata().startsWith(PREFIX)
        && commit.metadata().startsWith(commit.offset() + ":", PREFIX.length());
  }

  private static CommittedOffset wrap(CommittedOffset commit, long stored) {
    return with(commit, stored, PREFIX + stored + ":" + commit.offset() + ":" + commit.metadata());
  }

  private static CommittedOffset unwrap(CommittedOffset commit) {
    String[] parts = commit.metadata().split(":", 4);
    try {
      return parts.length == 4 ? with(commit, Long.parseLong(parts[2]), parts[3]) : commit;
    } catch (NumberFormatException e) {
      // A client's text, which an older release has stored.
      return commit;
    }
  }

  private static CommittedOffset with(CommittedOffset commit, long offset, String metadata) {
    return new CommittedOffset(
        offset,
        commit.epoch(),
        commit.committedAtMs(),
        metadata,
        commit.leaderEpoch(),
        commit.deliveries());
  }
}
