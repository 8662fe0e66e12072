package io.minikafka.group;

import io.minikafka.Counted;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.result.BrokerError;
import io.minikafka.text.Listing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Whether what a request says is within bounds, and of whom it speaks. */
public final class Checks {
  /** A message names no more members, and of each id no more characters. */
  private static final int NAMED_MEMBERS = 5;

  private static final int NAMED_CHARS = 64;

  /** The offsets log takes batches of twice that. */
  private static final int MAX_CHANGE_BYTES = 30 << 20;

  /** Of a record with a commit, without its texts. */
  private static final int COMMIT_BYTES = 100;

  private Checks() {}

  /**
   * Refuses a group's, member's or instance's name that is too long, or empty where it must not.
   */
  public static Optional<Refused> name(
      String field, String name, boolean mayBeEmpty, GroupLimits limits) {
    if (name.isEmpty()) {
      return mayBeEmpty ? Optional.empty() : invalid("%s is empty".formatted(field));
    }
    if (name.length() > limits.maxNameLength()) {
      return invalid(
          "%s has %d characters; the limit is %d"
              .formatted(field, name.length(), limits.maxNameLength()));
    }
    for (int i = 0; i < name.length(); i++) {
      if (Character.isISOControl(name.charAt(i))) {
        return invalid("%s has a control character at index %d".formatted(field, i));
      }
    }
    return Optional.empty();
  }

  /** Kafka clients may create groups with any id, and operators must be able to manage those. */
  public static Optional<Refused> groupName(GroupTable table, String group) {
    return !group.isEmpty() && table.groups.containsKey(group)
        ? Optional.empty()
        : name("group", group, false, table.limits);
  }

  public static Optional<Refused> duration(String field, long ms, GroupLimits limits) {
    if (ms < limits.minSessionMs() || ms > limits.maxSessionMs()) {
      return invalid(
          "%s %d must be between %d and %d"
              .formatted(field, ms, limits.minSessionMs(), limits.maxSessionMs()));
    }
    return Optional.empty();
  }

  public static Optional<Refused> metadata(String metadata, GroupLimits limits) {
    // No text is shorter in UTF-8 than in characters.
    int bytes =
        metadata.length() > limits.maxMetadataBytes()
            ? metadata.length()
            : metadata.getBytes(StandardCharsets.UTF_8).length;
    return bytes <= limits.maxMetadataBytes()
        ? Optional.empty()
        : invalid(
            "metadata has at least %d bytes; the limit is %d"
                .formatted(bytes, limits.maxMetadataBytes()));
  }

  /** Refuses a change that must be written as one batch and is too large for that. */
  public static Optional<Refused> oneBatch(String what, long bytes) {
    return bytes <= MAX_CHANGE_BYTES
        ? Optional.empty()
        : refuse(
            BrokerError.LIMIT_REACHED,
            "%s of %d bytes; the limit is %d".formatted(what, bytes, MAX_CHANGE_BYTES));
  }

  /** Bytes of a commit in the offsets log, or a few more. */
  public static long written(String group, String metadata) {
    return COMMIT_BYTES + utf8Bytes(group) + utf8Bytes(metadata);
  }

  private static long utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** The group of that name; if there is none, the request has been answered. */
  public static Optional<Group> known(EventContext context, long ticket, String name) {
    Optional<Group> group = context.table.group(name);
    group.ifPresentOrElse(
        context::begin,
        () ->
            context.refuse(
                ticket, BrokerError.UNKNOWN_GROUP, "there is no group '%s'".formatted(name)));
    return group;
  }

  /** Refuses a group that is in use, and says who uses it. */
  static Optional<Refused> unused(Group group) {
    if (!group.isInUse()) {
      return Optional.empty();
    }
    List<String> ids = group.memberIds();
    var shortIds =
        ids.stream().map(id -> id.substring(0, Math.min(id.length(), NAMED_CHARS))).toList();
    return refuse(
        BrokerError.GROUP_IN_USE,
        "group %s has %s: %s%s"
            .formatted(
                group.name,
                Counted.of(ids.size(), "member"),
                Listing.of(shortIds, NAMED_MEMBERS),
                group.lingeringMembers().map(" (%s)"::formatted).orElse("")));
  }

  /** Refuses a feature whose stored data would close the way back to the previous release. */
  public static Optional<Refused> queueFormat(GroupTable table, String feature) {
    return table.hasQueueFormat()
        ? Optional.empty()
        : refuse(
            BrokerError.NOT_POSSIBLE,
            "%s needs data format %d, which release 0.12.0 cannot open; run 'minikafka upgrade finalize' first"
                .formatted(feature, FormatVersion.QUEUES));
  }

  /** Answers the request if there is something against it. */
  public static boolean refused(EventContext context, long ticket, Optional<Refused> refusal) {
    refusal.ifPresent(reason -> context.answer(ticket, reason));
    return refusal.isPresent();
  }

  public static Optional<Refused> refuse(BrokerError error, String message) {
    return Optional.of(new Refused(error, message));
  }

  public static Optional<Refused> invalid(String message) {
    return refuse(BrokerError.INVALID_REQUEST, message);
  }
}
