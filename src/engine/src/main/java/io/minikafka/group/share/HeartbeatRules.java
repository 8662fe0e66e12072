package io.minikafka.group.share;

import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.Group;
import io.minikafka.group.GroupTable;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareRequest.Heartbeat;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Handles one heartbeat. A member is assigned every partition of its topics, so there is nothing to
 * revoke, and members need no epochs of their own. A member that sends an older group epoch just
 * receives its assignment again.
 */
final class HeartbeatRules {
  private static final ShareResponse.Failed OTHER_KIND =
      new ShareResponse.Failed(
          CoordinatorError.GROUP_ID_NOT_FOUND,
          "The group is not a share group. Delete it, or use another group id.");

  private final EventContext context;
  private final GroupTable table;
  private final String name;
  private final @Nullable Group existing;

  HeartbeatRules(EventContext context, String name) {
    this.context = context;
    this.table = context.table;
    this.name = name;
    this.existing = table.group(name).orElse(null);
  }

  ShareResponse on(Heartbeat request) {
    if (isOtherKind()) {
      return OTHER_KIND;
    }
    ShareMember known =
        existing instanceof ShareGroup group ? group.member(request.member()) : null;
    if (request.epoch() == Heartbeat.JOIN) {
      return update(known, request);
    }
    if (known == null) {
      return new ShareResponse.Failed(
          CoordinatorError.UNKNOWN_MEMBER_ID, "The member is not in the group.");
    }
    ShareGroup group = obtain();
    if (request.epoch() == Heartbeat.LEAVE) {
      group.remove(context, List.of(known.id()), known.id() + " left");
      return new ShareResponse.Accepted(Heartbeat.LEAVE, 0, Optional.empty());
    }
    if (request.epoch() > group.epoch()) {
      return new ShareResponse.Failed(
          CoordinatorError.FENCED_MEMBER_EPOCH,
          "The group epoch is %d, not %d. Rejoin.".formatted(group.epoch(), request.epoch()));
    }
    return update(known, request);
  }

  /**
   * Joins or renews the member of workers with tokens. They run on many hosts, so the member names
   * none: each change of it would be written to the offsets log.
   */
  Optional<GroupResult.Refused> join(String topic, ShareRequest.Fetch fetch) {
    String member = fetch.worker().member();
    var join =
        new Heartbeat(member, Heartbeat.JOIN, null, ShareMember.HTTP_CLIENT, "", List.of(topic));
    return checkCreate()
        .or(() -> checkStart(fetch.demand()))
        .or(() ->
            on(join) instanceof ShareResponse.Failed failed
                ? Checks.refuse(BrokerError.LIMIT_REACHED, failed.message())
                : Optional.empty());
  }

  /** Refuses a name that no share group has, and that a new one cannot get. */
  Optional<GroupResult.Refused> checkCreate() {
    return isOtherKind()
        ? Checks.refuse(BrokerError.NOT_POSSIBLE, OTHER_KIND.message())
        : Checks.groupName(table, name).or(() -> context.capacity.checkCount(name));
  }

  /** This comes before the join, because a member would block the reset that the error names. */
  private Optional<GroupResult.Refused> checkStart(ShareRequest.Demand demand) {
    return demand.partitions().stream()
        .findFirst()
        .flatMap(id -> table.topics.withId(id.topicId()))
        .flatMap(topic -> new TopicStart(context, name, topic, demand.logs()).checkImplicitStart())
        .flatMap(why -> Checks.refuse(BrokerError.NOT_POSSIBLE, why));
  }

  ShareResponse create() {
    if (isOtherKind()) {
      return OTHER_KIND;
    }
    return checkLimits(0)
        .orElseGet(() -> new ShareResponse.Accepted(obtain().epoch(), 0, Optional.empty()));
  }

  /**
   * Whether the name belongs to a group that is not a share group. A group that was created by an
   * offset reset and never had a member does not count: its first member decides its kind.
   */
  private boolean isOtherKind() {
    return existing != null
        && !existing.isShareGroup()
        && (existing.saved.kind() != GroupRecord.Group.NATIVE
            || existing.generation() > 0
            || existing.isInUse());
  }

  private ShareResponse update(@Nullable ShareMember known, Heartbeat request) {
    List<String> topics = request.topics();
    List<String> before = known == null ? List.of() : known.topics();
    var member =
        new ShareMember(
            request.member(),
            Objects.requireNonNullElse(request.rack(), known == null ? "" : known.rack()),
            request.clientId(),
            request.host(),
            topics == null ? before : List.copyOf(new TreeSet<>(topics)));
    if (!member.equals(known)) {
      Optional<ShareResponse> exceeded = checkLimits(known, member);
      if (exceeded.isPresent()) {
        return exceeded.get();
      }
      obtain().save(context, member);
    }
    ShareGroup group = obtain();
    if (known == null) {
      group.nextEpoch(context, member.id() + " joined");
    } else if (!before.equals(member.topics())) {
      group.nextEpoch(context, member.id() + " changed its subscription");
    }
    group.renew(member.id(), context.nowMs);
    // If the response is lost, the retry meets the same condition and gets the assignment again.
    boolean requested = topics != null || request.epoch() != group.epoch();
    if (requested) {
      group.replayed.remove(member.id());
    }
    boolean send = requested || group.replayed.contains(member.id());
    return new ShareResponse.Accepted(
        group.epoch(),
        table.config(name).shareHeartbeatMs(),
        send ? Optional.of(member.topics()) : Optional.empty());
  }

  private Optional<ShareResponse> checkLimits(@Nullable ShareMember known, ShareMember member) {
    int max = table.limits.maxMembers();
    if (known == null && existing instanceof ShareGroup group && group.members().size() >= max) {
      return Optional.of(limitReached("too many members; minikafka.group.max-members is " + max));
    }
    return checkLimits(member.heapBytes() - (known == null ? 0 : known.heapBytes()));
  }

  private Optional<ShareResponse> checkLimits(long moreBytes) {
    return context
        .capacity
        .checkCount(name)
        .or(() -> context.capacity.checkMembers(name, moreBytes))
        .map(GroupResult.Refused::message)
        .map(HeartbeatRules::limitReached);
  }

  private static ShareResponse limitReached(String message) {
    return new ShareResponse.Failed(CoordinatorError.GROUP_MAX_SIZE_REACHED, message);
  }

  ShareGroup obtain() {
    if (table.group(name).filter(Group::isShareGroup).isEmpty()) {
      context.write(ShareGroup.groupRecord(name, 0, context.wallMs));
    }
    return (ShareGroup) context.begin(table.obtain(name));
  }
}
