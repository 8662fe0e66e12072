package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.Footprint;
import io.minikafka.group.Group;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.TopicsView;
import io.minikafka.group.assignor.Assignor;
import io.minikafka.group.classic.ClassicHandover;
import io.minikafka.group.classic.ClassicMemberHost;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupDescription.OwnedView;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.MemberState;
import io.minikafka.group.result.Rebalance;
import io.minikafka.result.CoordinatorError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A KIP-848 group (kind 2): connects its membership to the log, assignors, limits and views. */
final class ConsumerGroup extends Group implements ClassicMemberHost {
  private final ConsumerMembership membership = new ConsumerMembership();

  /** Why a rebalance is due; empty if none is. */
  private final List<String> reasons = new ArrayList<>();

  private long targetPartitions;
  private long ownedPartitions;

  ConsumerGroup(GroupTable table, String name) {
    super(table, name);
  }

  static ConsumerResponse heartbeat(
      EventContext eventContext, String name, ConsumerHeartbeat request) {
    GroupTable table = eventContext.table;
    Group existing = table.group(name).orElse(null);
    if (existing instanceof ConsumerGroup group) {
      return new HeartbeatRules(group.membership, group.new Context(eventContext), request)
          .handle();
    }
    if (existing != null && existing.isShareGroup()) {
      return new ConsumerResponse.Failed(
          CoordinatorError.GROUP_ID_NOT_FOUND,
          "The group is a share group. Delete it, or use another group id.");
    }
    Optional<GroupMetadata> classic = table.group(name).flatMap(ClassicHandover::membership);
    if (request.epoch() != ConsumerHeartbeat.JOIN) {
      // The group became classic after the member was removed. Only this error makes it rejoin.
      return classic.isPresent()
          ? new ConsumerResponse.Failed(
              CoordinatorError.UNKNOWN_MEMBER_ID, "The member is not in the group.")
          : new ConsumerResponse.Failed(
              CoordinatorError.GROUP_ID_NOT_FOUND, "There is no such consumer group.");
    }
    Optional<String> obstacle =
        classic.isEmpty() && existing != null && existing.isInUse()
            ? Optional.of("its members use another protocol")
            : classic.flatMap(members -> Conversion.obstacle(members, table.topics));
    if (obstacle.isPresent()) {
      return new ConsumerResponse.Failed(
          CoordinatorError.GROUP_ID_NOT_FOUND,
          "The group cannot switch to group.protocol=consumer while it has members: %s."
              .formatted(obstacle.get()));
    }
    // It enters the table with its first write, so a rejected join changes nothing.
    var group = new ConsumerGroup(table, name);
    for (ConsumerMember member :
        Conversion.upgrade(classic.orElse(GroupMetadata.EMPTY), group.epoch(), table.topics)) {
      group.membership.apply(member.id(), member);
    }
    return new HeartbeatRules(group.membership, group.new Context(eventContext), request).handle();
  }

  private boolean isInTable() {
    return table.group(name).orElse(null) instanceof ConsumerGroup;
  }

  /** Replaces the table's group of this name, and stores the members that were taken from it. */
  private void enterTable(EventContext eventContext) {
    table.group(name).ifPresent(old -> ClassicHandover.release(eventContext, old));
    table.put(this);
    for (ConsumerMember member : List.copyOf(membership.members())) {
      membership.apply(member.id(), null); // So that the write counts its memory.
      eventContext.write(recordOf(member));
      membership.renew(member, eventContext.nowMs);
    }
    if (isInUse()) {
      reasons.add("the group switched to the consumer protocol");
    }
  }

  /** Becomes a classic group if only classic members remain. Returns whether it did. */
  private boolean downgrade(EventContext eventContext) {
    if (!Conversion.canDowngrade(membership.members(), epoch())) {
      return false;
    }
    var members =
        membership.members().stream().map(one -> Conversion.downgrade(one, table.topics)).toList();
    if (!ClassicHandover.fits(members)) {
      return false;
    }
    memberIds().forEach(id -> eventContext.delete(key(id)));
    targetPartitions = 0;
    table.reserve(this);
    ClassicHandover.adopt(
        eventContext, name, epoch(), members, "the group switched to the classic protocol");
    return true;
  }

  @Override
  public GroupResult join(EventContext eventContext, ClassicRequest.Join join) {
    return classicRules(eventContext).join(join);
  }

  @Override
  public GroupResult sync(EventContext eventContext, ClassicRequest.Sync sync) {
    return classicRules(eventContext).sync(sync);
  }

  @Override
  public GroupResult heartbeat(EventContext eventContext, ClassicRequest.Heartbeat beat) {
    return classicRules(eventContext).heartbeat(beat);
  }

  private ClassicMemberRules classicRules(EventContext eventContext) {
    eventContext.begin(this); // Even a request that writes nothing can set a deadline.
    return new ClassicMemberRules(membership, new Context(eventContext));
  }

  @Override
  protected GroupProtocol protocol() {
    return ConsumerProtocol.INSTANCE;
  }

  @Override
  protected long applyMember(String id, GroupRecord record) {
    ConsumerMember before = membership.member(id);
    ConsumerMember after = record instanceof ConsumerMemberRecord stored ? stored.value() : null;
    membership.apply(id, after);
    ownedPartitions += partitions(after) - partitions(before);
    return bytes(after) - bytes(before);
  }

  private static long partitions(@Nullable ConsumerMember member) {
    return member == null ? 0 : (long) member.assigned().size() + member.revoking().size();
  }

  private static long bytes(@Nullable ConsumerMember member) {
    return member == null ? 0 : member.heapBytes() + Footprint.ofPartitions(partitions(member));
  }

  private int epoch() {
    return (int) generation();
  }

  @Override
  protected void open(EventContext eventContext) {
    if (!membership.open(eventContext.nowMs, epoch())) {
      evictAll(eventContext, "member records were lost from the offsets log");
    } else if (isInUse() && fitsOrEvicts(eventContext)) {
      assign();
      if (!membership.members().stream().allMatch(membership::hasReachedTarget)) {
        // Left to the next heartbeat, so that opening needs no disk space.
        reasons.add("the broker restarted during a rebalance");
      }
      table.deadlines.watch(this);
    }
  }

  @Override
  protected void topicsChanged(EventContext eventContext, Map<String, String> changes) {
    membership.topicsChanged();
    var relevant =
        changes.keySet().stream().filter(membership.subscribedTopics()::contains).toList();
    if (!relevant.isEmpty() && fitsOrEvicts(eventContext)) {
      var context = new Context(eventContext);
      relevant.forEach(
          topic -> context.requestRebalance(Objects.requireNonNull(changes.get(topic))));
      context.rebalance();
    }
  }

  /**
   * Evicted members learn of the limit when they rejoin. Unassigned partitions would go unnoticed.
   */
  private boolean fitsOrEvicts(EventContext eventContext) {
    var refusal = eventContext.capacity.checkMembers(name, growth(membership.subscribedTopics()));
    refusal.ifPresent(limit -> evictAll(eventContext, limit.message()));
    return refusal.isEmpty();
  }

  private long growth(Set<String> topics) {
    return Footprint.ofPartitions(
        table.topics.partitionCount(topics) - Math.max(targetPartitions, ownedPartitions));
  }

  /** Computes the target assignment and returns how many partitions it moves. */
  private int assign() {
    var subscribers =
        membership.members().stream()
            .map(member ->
                new Assignor.Subscriber(member.stableId(), member.subscription().topics()))
            .sorted(Comparator.comparing(Assignor.Subscriber::stableId))
            .toList();
    Map<PartitionId, String> holders = membership.holders();
    // Kafka's "uniform" is the sticky assignor.
    var shares =
        Assignor.titled(membership.electAssignor())
            .orElse(Assignor.STICKY)
            .assign(subscribers, table.topics, partition -> holders.getOrDefault(partition, ""));
    Map<String, Set<PartitionId>> targets = new HashMap<>();
    int moved = 0;
    for (int i = 0; i < shares.size(); i++) {
      String id = subscribers.get(i).stableId();
      targets.put(id, Collections.unmodifiableSet(new HashSet<>(shares.get(i))));
      moved += (int) shares.get(i).stream().filter(one -> !id.equals(holders.get(one))).count();
    }
    membership.setTargets(targets);
    targetPartitions = shares.stream().mapToLong(List::size).sum();
    table.reserve(this);
    return moved;
  }

  @Override
  protected void fence(EventContext eventContext, Set<PartitionId> partitions, String reason) {
    removeMembers(eventContext, reason);
  }

  @Override
  protected void removeMembers(EventContext eventContext, String reason) {
    if (isInUse()) {
      evictAll(eventContext, reason);
    }
  }

  private void evictAll(EventContext eventContext, String reason) {
    var context = new Context(eventContext);
    if (!isSaved) {
      // The table would drop a group without a record along with its last member.
      eventContext.write(new GroupRecord.Group(saved.key(), ConsumerProtocol.KIND, 0, "", -1));
    }
    memberIds().forEach(context::delete);
    context.requestRebalance(reason);
    context.rebalance();
  }

  @Override
  public List<CoordinatorError> leave(EventContext eventContext, List<MemberIdentity> members) {
    return members.stream().map(member -> remove(eventContext, member)).toList();
  }

  private CoordinatorError remove(EventContext eventContext, MemberIdentity identity) {
    ConsumerMember member = membership.find(identity.member(), identity.instance());
    if (member == null) {
      return CoordinatorError.UNKNOWN_MEMBER_ID;
    }
    if (!identity.member().isEmpty() && !identity.member().equals(member.id())) {
      return CoordinatorError.FENCED_INSTANCE_ID;
    }
    membership.remove(new Context(eventContext), member, "was removed");
    return CoordinatorError.NONE;
  }

  @Override
  protected CoordinatorError checkCommit(KafkaCommit commit, long nowMs) {
    if (commit.generation() < 0 && !isInUse()) {
      return CoordinatorError.NONE;
    }
    ConsumerMember member = membership.member(commit.sender().member());
    return member != null
            && commit.offsets().stream()
                .allMatch(offset -> member.mayCommit(offset.partition(), commit.generation()))
        ? CoordinatorError.NONE
        : checkEpoch(commit.sender().member(), commit.generation());
  }

  @Override
  protected CoordinatorError checkEpoch(String id, int epoch) {
    ConsumerMember member = membership.member(id);
    if (member == null) {
      return CoordinatorError.UNKNOWN_MEMBER_ID;
    }
    if (member.epoch() == epoch) {
      return CoordinatorError.NONE;
    }
    return member.isClassic()
        ? CoordinatorError.ILLEGAL_GENERATION
        : CoordinatorError.STALE_MEMBER_EPOCH;
  }

  @Override
  protected void finish(EventContext eventContext) {
    if (downgrade(eventContext)) {
      return;
    }
    new Context(eventContext).rebalance();
    if (membership.isStable(epoch())) {
      history.settle(eventContext.nowMs).ifPresent(ended -> report(eventContext, ended));
    }
    table.deadlines.watch(this);
  }

  private void report(EventContext eventContext, Rebalance ended) {
    eventContext.tell(new GroupNews.Rebalanced(name, ended));
    table.historyChanged(history);
  }

  @Override
  protected long wakeAtMs() {
    return membership.nextDeadlineMs();
  }

  @Override
  protected void expire(EventContext eventContext) {
    eventContext.begin(this);
    membership.expire(new Context(eventContext));
  }

  @Override
  protected void extendSessions(long byMs) {
    membership.extendSessions(byMs);
  }

  @Override
  public boolean isInUse() {
    return !membership.members().isEmpty();
  }

  @Override
  protected long pendingBytes() {
    return Footprint.ofPartitions(targetPartitions - ownedPartitions);
  }

  @Override
  protected List<String> memberIds() {
    return membership.members().stream().map(ConsumerMember::id).toList();
  }

  @Override
  protected List<GroupRecord> memberRecords() {
    return membership.members().stream().map(this::recordOf).toList();
  }

  private GroupRecord.MemberKey key(String member) {
    return new GroupRecord.MemberKey(ConsumerProtocol.MEMBER_KEY_TYPE, name, member);
  }

  private GroupRecord recordOf(ConsumerMember member) {
    return new ConsumerMemberRecord(key(member.id()), member);
  }

  @Override
  protected GroupSummary summary() {
    var state =
        membership.isStable(epoch()) ? GroupSummary.State.STABLE : GroupSummary.State.REBALANCING;
    return new GroupSummary(
        name,
        isInUse() ? state : GroupSummary.State.EMPTY,
        generation(),
        saved.assignor(),
        membership.members().size(),
        offsets.size(),
        GroupSummary.Kind.CONSUMER,
        GroupSummary.CONSUMER_PROTOCOL_TYPE);
  }

  ConsumerGroupView view() {
    var members =
        membership.members().stream()
            .map(member -> new ConsumerGroupView.Entry(member, membership.target(member)))
            .toList();
    return new ConsumerGroupView(epoch(), saved.assignor(), membership.isStable(epoch()), members);
  }

  @Override
  protected List<MemberView> describeMembers(long nowMs) {
    return membership.members().stream().map(member -> describe(member, nowMs)).toList();
  }

  private MemberView describe(ConsumerMember member, long nowMs) {
    Map<PartitionId, Integer> epochs = member.owned();
    var revokeInMs = OptionalLong.of(Math.max(0, membership.revokeByMs(member) - nowMs));
    List<OwnedView> owned = new ArrayList<>();
    for (PartitionId id : existing(epochs.keySet()).toList()) {
      boolean revoking = member.revoking().containsKey(id);
      owned.add(
          new OwnedView(
              id, epochs.getOrDefault(id, 0), revoking ? revokeInMs : OptionalLong.empty()));
    }
    var client = member.client();
    long leftMs = Math.clamp(membership.sessionEndMs(member) - nowMs, 0, client.sessionMs());
    return new MemberView(
        member.id(),
        client.instance(),
        member.isAway() ? MemberState.AWAY : MemberState.LIVE,
        0,
        client.sessionMs(),
        client.rebalanceMs(),
        client.sessionMs() - leftMs,
        leftMs,
        0,
        member.subscription().topics(),
        owned,
        existing(membership.target(member)).filter(id -> !epochs.containsKey(id)).toList(),
        client.clientId(),
        client.host());
  }

  private Stream<PartitionId> existing(Set<PartitionId> partitions) {
    return partitions.stream()
        .filter(table.topics::hasPartition)
        .sorted(
            Comparator.comparing(table.topics::nameOf).thenComparingInt(PartitionId::partition));
  }

  private final class Context implements ConsumerContext {
    private final EventContext event;

    Context(EventContext event) {
      this.event = event;
    }

    @Override
    public long nowMs() {
      return event.nowMs;
    }

    @Override
    public GroupConfig config() {
      return table.config(name);
    }

    @Override
    public TopicsView topics() {
      return table.topics;
    }

    @Override
    public UUID uniqueId() {
      return new UUID(event.wallMs, table.nextNumber());
    }

    @Override
    public List<String> topicNames() {
      return table.topics.all().stream()
          .filter(TopicsView.TopicView::isOrdinary)
          .map(TopicsView.TopicView::name)
          .toList();
    }

    @Override
    public Optional<String> checkLimits(@Nullable ConsumerMember before, ConsumerMember after) {
      if (before == null && membership.members().size() >= table.limits.maxMembers()) {
        return Optional.of(
            "too many members; minikafka.group.max-members is " + table.limits.maxMembers());
      }
      Set<String> topics = membership.subscribedTopics();
      topics.addAll(after.subscription().topics());
      long moreBytes = bytes(after) - bytes(before) + growth(topics) + upgradeBytes();
      return event
          .capacity
          .checkCount(name)
          .or(() -> event.capacity.checkMembers(name, moreBytes))
          .map(GroupResult.Refused::message);
    }

    /** What the members of the classic group that this one replaces will need in addition. */
    private long upgradeBytes() {
      return isInTable()
          ? 0
          : membership.members().stream().mapToLong(ConsumerMember::heapBytes).sum()
              - saved.state().map(GroupRecord.ProtocolState::heapBytes).orElse(0L);
    }

    @Override
    public void save(ConsumerMember member) {
      write(recordOf(member));
    }

    @Override
    public void delete(String member) {
      write(new GroupRecord.Tombstone(key(member)));
    }

    @Override
    public void requestRebalance(String reason) {
      reasons.add(reason);
    }

    @Override
    public int rebalance() {
      if (!reasons.isEmpty()) {
        int moved = assign();
        write(
            new GroupRecord.Group(
                saved.key(),
                ConsumerProtocol.KIND,
                generation() + 1,
                membership.electAssignor(),
                isInUse() ? -1 : event.wallMs));
        history
            .begin(
                generation(),
                reasons,
                membership.members().size(),
                moved,
                event.nowMs,
                event.wallMs)
            .ifPresent(superseded -> report(event, superseded));
        reasons.clear();
      }
      return epoch();
    }

    private void write(GroupRecord record) {
      if (!isInTable()) {
        enterTable(event);
      }
      event.begin(ConsumerGroup.this);
      event.write(record);
    }
  }
}
