package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.Group;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupDescription.OwnedView;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.MemberState;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A share group (kind 3): its members, locks and parked fetches. */
final class ShareGroup extends Group {
  final RecordLocks locks;
  final RetryTimer retries = new RetryTimer(this);
  final DeliveryRate rate = new DeliveryRate();
  final Turns turns = new Turns();

  /**
   * Changes with each redrive and reset, which makes the preview of a purge stale. It is not
   * stored, so it also changes with each load, and never takes a value twice.
   */
  long requeues;

  /** The fetches that wait for records, oldest first. Only current members have parked fetches. */
  final SequencedSet<ParkedFetch> parked = new LinkedHashSet<>();

  /** The partitions in which the current event may have made records available. */
  final SequencedSet<PartitionId> changed = new LinkedHashSet<>();

  /**
   * The members that have not requested their assignment since the log was replayed. Topics may
   * have changed before the replay without a new epoch, so every heartbeat response to these
   * members includes the assignment.
   */
  final Set<String> replayed = new HashSet<>();

  private final Map<String, ShareMember> members = new TreeMap<>();
  private final Map<String, Long> sessionEndMs = new HashMap<>();

  ShareGroup(GroupTable table, String name) {
    super(table, name);
    this.locks = new RecordLocks(this, table.deadlines);
    countRequeue();
  }

  void countRequeue() {
    requeues = table.nextNumber();
  }

  static GroupRecord groupRecord(String name, long epoch, long emptySinceMs) {
    return new GroupRecord.Group(
        new GroupRecord.GroupKey(name),
        GroupRecord.Group.SHARE,
        epoch,
        ShareProtocol.ASSIGNOR,
        emptySinceMs);
  }

  /** The share group of this name. If there is none, the request has been refused. */
  static Optional<ShareGroup> known(EventContext context, long ticket, String name) {
    Optional<Group> found = Checks.known(context, ticket, name);
    if (found.isPresent() && !found.get().isShareGroup()) {
      context.refuse(
          ticket,
          BrokerError.NOT_POSSIBLE,
          "group %s is not a share group, or has had no worker yet".formatted(name));
    }
    return found.filter(Group::isShareGroup).map(ShareGroup.class::cast);
  }

  GroupConfig config() {
    return table.config(name);
  }

  String topicOf(PartitionId partition) {
    return table.topics.nameOf(partition);
  }

  int epoch() {
    return (int) generation();
  }

  /** A live view, sorted by id. */
  Collection<ShareMember> members() {
    return members.values();
  }

  @Nullable ShareMember member(String id) {
    return members.get(id);
  }

  /** A member that stands for the topic's HTTP workers; empty if there is none. */
  String httpMember(String topic) {
    return members().stream()
        .filter(member -> member.isHttp() && member.topics().contains(topic))
        .map(ShareMember::id)
        .findFirst()
        .orElse("");
  }

  /** The sorted topics in which it has offsets. */
  List<String> topicNames() {
    return offsets.topicIds().stream()
        .flatMap(id -> table.topics.withId(id).stream())
        .map(TopicView::name)
        .sorted()
        .toList();
  }

  void save(EventContext context, ShareMember member) {
    context.write(recordOf(member));
  }

  void renew(String member, long nowMs) {
    sessionEndMs.put(member, nowMs + config().shareSessionMs());
    table.deadlines.watch(this);
  }

  /** A worker with a token sends no heartbeats, so its work renews its member's session. */
  void onActivity(Worker worker, long nowMs) {
    if (worker.hasToken() && members.containsKey(worker.member())) {
      renew(worker.member(), nowMs);
    }
  }

  /**
   * Removes members. They keep their locks, because their last acknowledgements may still arrive.
   */
  void remove(EventContext context, List<String> ids, String reason) {
    if (!ids.isEmpty()) {
      ids.forEach(id -> context.delete(key(id)));
      new DeliveryRules(context, this).stopWaiting(worker -> ids.contains(worker.member()));
      nextEpoch(context, reason);
    }
  }

  void nextEpoch(EventContext context, String reason) {
    context.write(groupRecord(name, generation() + 1, isInUse() ? -1 : context.wallMs));
    history.begin(generation(), List.of(reason), members.size(), 0, context.nowMs, context.wallMs);
    history
        .settle(context.nowMs)
        .ifPresent(ended -> context.tell(new GroupNews.Rebalanced(name, ended)));
    table.historyChanged(history);
  }

  @Override
  protected GroupProtocol protocol() {
    return ShareProtocol.INSTANCE;
  }

  @Override
  protected long applyMember(String id, GroupRecord record) {
    ShareMember before = members.remove(id);
    long growth = before == null ? 0 : -before.heapBytes();
    if (record instanceof ShareMemberRecord(var _, ShareMember after)) {
      members.put(id, after);
      return growth + after.heapBytes();
    }
    sessionEndMs.remove(id);
    replayed.remove(id);
    return growth;
  }

  @Override
  protected void open(EventContext context) {
    if (isInUse() && !isSaved) {
      nextEpoch(context, "the group's record was lost from the offsets log");
    }
    members.keySet().forEach(id -> renew(id, context.nowMs));
    replayed.addAll(members.keySet());
    countRequeue();
    new StartOffsets(context, this).startAddedPartitions();
    offsets.partitions().forEach(new DeliveryStore(context, this)::restoreLocks);
    rate.startEmpty(config().shareMaxRate(), context.nowMs);
    // The restart may have ended a Kafka worker's last attempt. Fail its record now, so that it
    // counts as failed and gets its dead letter even if no worker returns. A reload on a full
    // disk writes nothing, and leaves the count to the next fetch.
    if (context.hasWritten() || !config().deadLetterTopic().isEmpty()) {
      new DeliveryRules(context, this).applyConfig();
    }
  }

  @Override
  public void configChanged(EventContext context) {
    new DeliveryRules(context, this).applyConfig();
  }

  @Override
  protected void topicsChanged(EventContext context, Map<String, String> changes) {
    context.begin(this);
    if (offsets.topicIds().stream()
        .flatMap(id -> table.topics.withId(id).stream())
        .anyMatch(topic -> changes.containsKey(topic.name()))) {
      new StartOffsets(context, this).startAddedPartitions();
    }
    if (config().isPaused() && changes.containsKey(name) && hasOnlyNewQueue()) {
      // The pause was meant for a deleted queue of this name.
      setPaused(context, false);
    }
    new StartOffsets(context, this).startAwaitedTopics(changes.keySet());
    members().stream()
        .flatMap(member -> member.topics().stream())
        .filter(changes::containsKey)
        .findFirst()
        .map(changes::get)
        .ifPresent(reason -> {
          nextEpoch(context, reason);
          // These workers get no assignment. They look up their topic for each fetch.
          new DeliveryRules(context, this).stopWaiting(Worker::hasToken);
        });
  }

  /** Whether the group has no offsets, and a queue has its name. A restored one keeps its pause. */
  private boolean hasOnlyNewQueue() {
    return offsets.topicIds().isEmpty()
        && table
            .topics
            .named(name)
            .filter(topic -> topic.isQueue() && !TopicIds.isRestored(topic.id()))
            .isPresent();
  }

  /**
   * Drops the locks in these partitions, so that members cannot acknowledge records that they
   * acquired before the offset reset.
   */
  @Override
  protected void fence(EventContext context, Set<PartitionId> partitions, String reason) {
    context.begin(this);
    var store = new DeliveryStore(context, this);
    locks.removeIf(id -> offsets.head(id).isEmpty());
    locks.partitions().stream().filter(partitions::contains).forEach(store::dropLocks);
    changed.addAll(partitions);
    countRequeue();
    if (isInUse()) {
      nextEpoch(context, reason);
    }
  }

  @Override
  protected void removeMembers(EventContext context, String reason) {
    remove(context, memberIds(), reason);
  }

  @Override
  protected CoordinatorError checkCommit(KafkaCommit commit, long nowMs) {
    return CoordinatorError.GROUP_ID_NOT_FOUND;
  }

  @Override
  protected void finish(EventContext context) {
    new DeliveryRules(context, this).serveParked();
  }

  @Override
  protected void detach() {
    super.detach();
    table.deadlines.forget(retries);
    locks.removeIf(_ -> true);
    table.reserve(this);
  }

  @Override
  protected long wakeAtMs() {
    return sessionEndMs.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
  }

  @Override
  protected void expire(EventContext context) {
    Stream.concat(locks.holders(), parked.stream().map(fetch -> fetch.worker))
        .forEach(worker -> onActivity(worker, context.nowMs));
    for (String id : memberIds()) {
      if (sessionEndMs.getOrDefault(id, Long.MAX_VALUE) <= context.nowMs) {
        remove(context, List.of(id), id + " timed out");
      }
    }
    table.deadlines.watch(this);
  }

  @Override
  protected void extendSessions(long byMs) {
    sessionEndMs.replaceAll((_, endMs) -> endMs + byMs);
    locks.extend(byMs);
  }

  @Override
  public boolean isInUse() {
    return !members.isEmpty();
  }

  @Override
  protected Optional<String> lingeringMembers() {
    return members().stream().anyMatch(ShareMember::isHttp)
        ? Optional.of(
            "HTTP workers leave %d s after their last request or lock"
                .formatted(config().shareSessionMs() / 1000))
        : Optional.empty();
  }

  @Override
  protected long pendingBytes() {
    return locks.bytes();
  }

  @Override
  protected Map<PartitionId, Long> inFlight() {
    return locks.counts();
  }

  @Override
  protected List<String> memberIds() {
    return List.copyOf(members.keySet());
  }

  @Override
  protected List<GroupRecord> memberRecords() {
    return members().stream().map(this::recordOf).toList();
  }

  private GroupRecord.MemberKey key(String member) {
    return new GroupRecord.MemberKey(ShareProtocol.MEMBER_KEY_TYPE, name, member);
  }

  private GroupRecord recordOf(ShareMember member) {
    return new ShareMemberRecord(key(member.id()), member);
  }

  @Override
  protected GroupSummary summary() {
    return new GroupSummary(
        name,
        isInUse() ? GroupSummary.State.STABLE : GroupSummary.State.EMPTY,
        generation(),
        ShareProtocol.ASSIGNOR,
        members.size(),
        offsets.size(),
        GroupSummary.Kind.SHARE,
        "share");
  }

  /** A member is shown as the owner of the partitions in which it has records in flight. */
  @Override
  protected List<MemberView> describeMembers(long nowMs) {
    Map<String, Set<PartitionId>> locked = locks.partitionsByMember();
    int sessionMs = config().shareSessionMs();
    List<MemberView> views = new ArrayList<>();
    for (ShareMember member : members()) {
      long leftMs = Math.clamp(sessionEndMs.getOrDefault(member.id(), nowMs) - nowMs, 0, sessionMs);
      List<OwnedView> owned =
          locked.getOrDefault(member.id(), Set.of()).stream()
              .map(id -> new OwnedView(id, generation(), OptionalLong.empty()))
              .toList();
      views.add(
          new MemberView(
              member.id(),
              "",
              MemberState.LIVE,
              0,
              sessionMs,
              0,
              sessionMs - leftMs,
              leftMs,
              0,
              member.topics(),
              owned,
              List.of(),
              member.clientId(),
              member.host()));
    }
    return views;
  }
}
