package io.minikafka.broker.groups;

import io.minikafka.coordinator.GroupReply;
import io.minikafka.group.GroupError;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Refusal;
import io.minikafka.topic.Refusal.Kind;

/** Translates errors of the group coordinator for the admin API. */
public final class GroupRefusals {
  /** The reason while the offsets log is being read, or cannot be. */
  public static final String GROUPS_NOT_SERVED = "GROUPS_NOT_SERVED";

  private GroupRefusals() {}

  public static Refusal of(GroupError error, String message) {
    return Refusal.of(kind(error), error.name(), message);
  }

  /** Because the coordinator could not do it, or nobody knows whether it did. */
  public static Refusal of(GroupReply.Failed failed) {
    return switch (failed.cause()) {
      case DISK_FULL -> Refusal.of(ErrorCode.DISK_FULL, failed.message());
      case STORAGE_FAILED, LOADING ->
          Refusal.of(Kind.UNAVAILABLE, GROUPS_NOT_SERVED, failed.message());
      case INTERNAL -> Refusal.of(ErrorCode.INTERNAL_ERROR, failed.message());
      case SHUTTING_DOWN -> Refusal.of(ErrorCode.SHUTTING_DOWN, failed.message());
    };
  }

  private static Kind kind(GroupError error) {
    return switch (error) {
      case UNKNOWN_TOPIC, UNKNOWN_MEMBER, UNKNOWN_GROUP -> Kind.NOT_FOUND;
      case OFFSET_OUT_OF_RANGE -> Kind.OUT_OF_RANGE;
      case INVALID_REQUEST -> Kind.INVALID;
      case LIMIT_REACHED -> Kind.EXHAUSTED;
      case ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          NOT_OWNER,
          FENCED_INSTANCE,
          PARTITION_OFFLINE,
          GROUP_IN_USE,
          STATE_MOVED,
          NOTHING_TO_UNDO ->
          Kind.STATE;
    };
  }
}
