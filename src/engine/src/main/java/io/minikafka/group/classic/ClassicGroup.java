package io.minikafka.group.classic;

import io.minikafka.PartitionId;
import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.Group;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupDescription.OwnedView;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.MemberState;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A Kafka classic group (kind 1): connects its {@link Membership} to the log, limits and views. */
final class ClassicGroup extends Group {
  /** All members are stored in one record, which must fit in a batch. */
  static final long MAX_MEMBERSHIP_BYTES = 16 << 20;

  private static final long MIN_PENDING_ID_BYTES = 16 << 10;

  /** Replaced by {@link #open}. It runs ahead of the saved record during a rebalance. */
  Membership membership;

  private long savedBytes;

  ClassicGroup(GroupTable table, String name) {
    super(table, name);
    this.membership = new Membership((int) generation(), "", GroupMetadata.EMPTY, 0);
  }

  @Override
  protected GroupProtocol protocol() {
    return ClassicProtocol.INSTANCE;
  }

  private GroupMetadata savedMetadata() {
    return (GroupMetadata) saved.state().orElseThrow();
  }

  @Override
  protected long apply(GroupRecord record) {
    long growth = super.apply(record);
    savedBytes = savedMetadata().heapBytes();
    return growth;
  }

  @Override
  protected void open(EventContext eventContext) {
    if (isSaved) {
      membership =
          new Membership((int) generation(), saved.assignor(), savedMetadata(), eventContext.nowMs);
      table.deadlines.watch(this);
    }
  }

  /** Runs a change of the membership, which may bring its next deadline forward. */
  void change(EventContext eventContext, Consumer<ClassicContext> change) {
    eventContext.begin(this);
    change.accept(new Context(eventContext));
    table.deadlines.watch(this);
  }

  void failWaiting(EventContext eventContext, CoordinatorError error) {
    var context = new Context(eventContext);
    membership.roster.all().forEach(member -> member.fail(context, error));
  }

  @Override
  protected long wakeAtMs() {
    return membership.nextDeadlineMs();
  }

  @Override
  protected void expire(EventContext eventContext) {
    change(eventContext, membership::expire);
  }

  @Override
  protected void extendSessions(long byMs) {
    membership.extendSessions(byMs);
  }

  /** A rebalance is not enough: cooperative consumers would keep their positions through it. */
  @Override
  protected void fence(EventContext eventContext, Set<PartitionId> partitions, String reason) {
    removeMembers(eventContext, reason);
  }

  @Override
  protected void removeMembers(EventContext eventContext, String reason) {
    if (isInUse()) {
      change(eventContext, context -> membership.evictAll(context, reason));
    }
  }

  /** The leader watches the topics and rejoins when they change. */
  @Override
  protected void topicsChanged(EventContext eventContext, Map<String, String> changes) {}

  @Override
  protected void finish(EventContext eventContext) {}

  @Override
  public boolean isInUse() {
    return membership.size() > 0 || !membership.pendingIds().isEmpty();
  }

  @Override
  protected long pendingBytes() {
    return Math.max(0, membership.heapBytes() - savedBytes);
  }

  @Override
  protected List<String> memberIds() {
    return Stream.concat(
            membership.members().stream().map(MemberMetadata::id), membership.pendingIds().stream())
        .sorted()
        .toList();
  }

  @Override
  protected List<GroupRecord> memberRecords() {
    return List.of();
  }

  @Override
  protected GroupSummary summary() {
    GroupSummary.State state =
        switch (membership.state()) {
          case EMPTY -> GroupSummary.State.EMPTY;
          case PREPARING_REBALANCE, COMPLETING_REBALANCE -> GroupSummary.State.REBALANCING;
          case STABLE -> GroupSummary.State.STABLE;
        };
    return new GroupSummary(
        name,
        state,
        generation(),
        membership.protocol(),
        membership.size(),
        offsets.size(),
        GroupSummary.Kind.CLASSIC,
        membership.protocolType());
  }

  @Override
  protected List<MemberView> describeMembers(long nowMs) {
    return membership.members().stream()
        .sorted(Comparator.comparing(MemberMetadata::id))
        .map(member -> describe(member, nowMs))
        .toList();
  }

  private MemberView describe(MemberMetadata member, long nowMs) {
    long ageMs = Math.max(0, nowMs - membership.heardAtMs(member.id()));
    List<String> topics =
        hasConsumers()
            ? ConsumerPayloads.topics(member.protocols().getFirst().metadata())
            : List.of();
    List<OwnedView> owned =
        assigned(member).stream()
            .map(id -> new OwnedView(id, generation(), OptionalLong.empty()))
            .toList();
    return new MemberView(
        member.id(),
        member.instance(),
        MemberState.LIVE,
        0,
        member.sessionMs(),
        member.rebalanceMs(),
        ageMs,
        Math.max(0, member.sessionMs() - ageMs),
        0,
        topics,
        owned,
        List.of(),
        member.clientId(),
        member.host());
  }

  @Override
  protected CoordinatorError checkCommit(KafkaCommit commit, long nowMs) {
    return membership.checkCommit(commit, nowMs);
  }

  @Override
  public List<CoordinatorError> leave(EventContext eventContext, List<MemberIdentity> members) {
    eventContext.begin(this);
    List<CoordinatorError> errors = membership.leave(new Context(eventContext), members);
    table.deadlines.watch(this);
    return errors;
  }

  @Override
  protected boolean hasOpaqueSubscriptions() {
    return membership.size() > 0 && !hasConsumers();
  }

  private boolean hasConsumers() {
    return membership.protocolType().equals(GroupSummary.CONSUMER_PROTOCOL_TYPE);
  }

  private Set<PartitionId> assigned(MemberMetadata member) {
    return hasConsumers()
        ? ConsumerPayloads.partitions(member.assignment(), table.topics)
        : Set.of();
  }

  /** Counts the partitions whose current owner did not have them in the saved record. */
  private int movedPartitions() {
    Map<PartitionId, String> before = new HashMap<>();
    for (MemberMetadata member : savedMetadata().members()) {
      assigned(member).forEach(id -> before.put(id, member.id()));
    }
    return (int)
        membership.members().stream()
            .flatMap(member ->
                assigned(member).stream().filter(id -> !member.id().equals(before.get(id))))
            .count();
  }

  private Optional<Refused> checkGrowth(
      EventContext eventContext, int moreMembers, long moreBytes) {
    if (moreMembers > 0 && membership.size() + moreMembers > table.limits.maxMembers()) {
      return Checks.refuse(
          BrokerError.LIMIT_REACHED,
          "too many members; minikafka.group.max-members is " + table.limits.maxMembers());
    }
    long bytes = membership.heapBytes() + moreBytes;
    if (bytes > MAX_MEMBERSHIP_BYTES) {
      return Checks.refuse(
          BrokerError.LIMIT_REACHED,
          "the members need %d bytes; the limit for one group is %d"
              .formatted(bytes, MAX_MEMBERSHIP_BYTES));
    }
    return eventContext.capacity.checkMembers(name, bytes - savedBytes - reservedBytes);
  }

  private final class Context implements ClassicContext {
    private final EventContext event;

    Context(EventContext event) {
      this.event = event;
    }

    @Override
    public long nowMs() {
      return event.nowMs;
    }

    @Override
    public int joinWindowMs() {
      return table.limits.joinWindowMs();
    }

    @Override
    public long maxPendingIdBytes() {
      return Math.max(MIN_PENDING_ID_BYTES, table.limits.maxBytes() / 32);
    }

    @Override
    public UUID uniqueId() {
      return new UUID(event.wallMs, table.nextNumber());
    }

    @Override
    public boolean admit(long ticket, int moreMembers, long moreBytes) {
      return !Checks.refused(event, ticket, checkGrowth(event, moreMembers, moreBytes));
    }

    @Override
    public void respond(long ticket, GroupResult response) {
      event.answer(ticket, response);
    }

    @Override
    public void save() {
      long emptySinceMs = membership.size() == 0 ? event.wallMs : -1;
      event.write(
          ClassicProtocol.groupRecord(
              name,
              membership.generation(),
              membership.protocol(),
              emptySinceMs,
              membership.metadata()));
    }

    @Override
    public void rebalanced(List<String> reasons, long startedAtMs) {
      long startedWallMs = event.wallMs - (event.nowMs - startedAtMs);
      history.begin(
          membership.generation(),
          reasons,
          membership.size(),
          movedPartitions(),
          startedAtMs,
          startedWallMs);
      event.tell(new GroupNews.Rebalanced(name, history.settle(event.nowMs).orElseThrow()));
      table.historyChanged(history);
    }
  }
}
