package io.minikafka.group.codec;

import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import java.util.function.UnaryOperator;

/**
 * Reads the substitutes that formats below 5 stored for negative commits.
 *
 * <p>A substitute is a commit of the log start, whose metadata starts with {@code
 * minikafka-offset:STORED:ACTUAL:}. That applies only while the commit has the offset STORED,
 * because an older release may have moved it and kept the metadata.
 */
public final class NegativeCommits {
  private static final String PREFIX = "minikafka-offset:";

  private NegativeCommits() {}

  /** Escapes a client's own metadata that would otherwise be read as a substitute. */
  public static GroupRecord toStored(GroupRecord record) {
    return map(record, commit -> isWrapped(commit) ? escape(commit) : commit);
  }

  public static GroupRecord fromStored(GroupRecord record) {
    return map(record, commit -> isWrapped(commit) ? unwrap(commit) : commit);
  }

  private static GroupRecord map(GroupRecord record, UnaryOperator<CommittedOffset> change) {
    if (record instanceof GroupRecord.Commit(var key, var commit)) {
      return new GroupRecord.Commit(key, change.apply(commit));
    }
    if (record instanceof GroupRecord.Reset(var key, var reset)) {
      var previous = reset.previous().map(change);
      return new GroupRecord.Reset(
          key, new ResetOffset(reset.resetAtMs(), reset.offset(), previous));
    }
    return record;
  }

  private static boolean isWrapped(CommittedOffset commit) {
    return commit.metadata().startsWith(PREFIX)
        && commit.metadata().startsWith(commit.offset() + ":", PREFIX.length());
  }

  private static CommittedOffset escape(CommittedOffset commit) {
    long offset = commit.offset();
    return with(commit, offset, PREFIX + offset + ":" + offset + ":" + commit.metadata());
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
