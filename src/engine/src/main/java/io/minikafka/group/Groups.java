package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupPositions;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.GroupsPart;
import io.minikafka.group.result.Step;
import io.minikafka.limit.LimitUse;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.TransactionLimits;
import io.minikafka.transaction.TransactionTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All consumer groups of a broker, as a state machine: an event and the time go in, records,
 * answers and news come out. Deterministic: the same calls give the same steps.
 *
 * <p>Life: made empty; {@link #replay} for each record of the offsets log in order; {@link #opened}
 * once, when requests may come; then {@link #on} for each event. One thread at a time. Whoever
 * cannot append the records of a step throws the object away, fails the requests that wait, and
 * makes a new one from the log: it never goes on with state that is not in the log.
 *
 * <p>Every refusal is a value. A record that contradicts others, or a call out of order, is a bug
 * and throws.
 */
public final class Groups {
  private final GroupTable table;
  private boolean open;

  public Groups(
      List<GroupProtocol> protocols, GroupLimits limits, TransactionLimits transactionLimits) {
    this.table = new GroupTable(protocols, limits, transactionLimits);
  }

  /** How far ids and numbers of one opening have come. Immutable. */
  public record Run(long opening, long idsMade, long numbersMade) {}

  /**
   * Sets the format version that later steps may write, which is the latest by default. It rises
   * between two events when the operator finalizes an upgrade.
   */
  public void useFormat(int version) {
    table.formatVersion = version;
  }

  /** Lets eviction see which queues have unfinished jobs. Until then, any queue may have some. */
  public void useLogs(GroupEvent.LogStarts starts, GroupEvent.LogEnds ends) {
    table.eviction.useLogs(starts, ends);
  }

  /** Names the partitions with {@code retention.finished.ms}, whose queues are never evicted. */
  public void useFinishedRetention(Predicate<PartitionId> deletesFinished) {
    table.eviction.useFinishedRetention(deletesFinished);
  }

  /** Takes one record of the offsets log; the very same change that {@link #on} makes for it. */
  public void replay(GroupRecord record) {
    if (open) {
      throw new IllegalStateException("the replay is over");
    }
    table.apply(record);
  }

  /**
   * Ends the replay: every member is alive with what it owned for one full session from now, and
   * nothing moves, unless topics changed meanwhile. Commits of topics that are gone are dropped.
   *
   * @param nowMs monotonic
   * @param wallMs wall clock, ms since the epoch
   * @param run the {@link #run} of discarded groups whose last records were certainly not written.
   *     Ids and numbers then continue from it, so opening needs no write. Otherwise empty.
   * @return a step like any other; its records come before those of all events
   * @throws IllegalStateException if the records contradict each other
   */
  public Step opened(TopicsView topics, Optional<Run> run, long nowMs, long wallMs) {
    if (open) {
      throw new IllegalStateException("opened twice");
    }
    open = true;
    EventContext context = new EventContext(table, nowMs, wallMs);
    table.topics = topics;
    if (run.isPresent() && run.get().opening == table.opening) {
      table.idsMade = run.get().idsMade;
      table.numbersMade = run.get().numbersMade;
    } else {
      context.write(new GroupRecord.Opening(table.opening + 1));
    }
    table.usedTopics.dropDeletedTopics(context);
    for (Group group : List.copyOf(table.groups.values())) {
      group.offsets.repairPages(context);
      group.offsets.deleteIf(context, topics::isDeleted);
      group.open(context);
      table.reserve(group);
    }
    finishGroups(context);
    return context.done();
  }

  /**
   * Decides about an event and changes the state accordingly.
   *
   * @param nowMs monotonic; never less than in the call before
   * @param wallMs wall clock, ms since the epoch: for what is written down
   */
  public Step on(GroupEvent event, long nowMs, long wallMs) {
    return on(event, nowMs, wallMs, wallMs);
  }

  /**
   * @param expiryMs the wall clock without the jumps that are on hold; decides what is evicted
   */
  public Step on(GroupEvent event, long nowMs, long wallMs, long expiryMs) {
    if (!open) {
      throw new IllegalStateException("the replay is not over");
    }
    EventContext context = new EventContext(table, nowMs, wallMs, expiryMs);
    switch (event) {
      case GroupEvent.Request(long ticket, String group, var request) ->
          request.handle(context, ticket, group);
      case GroupEvent.ProtocolEvent own -> own.handle(context);
      case GroupEvent.ConnectionEvent change ->
          table.protocols.forEach(protocol -> protocol.onConnection(context, change));
      case GroupEvent.FetchOffsets fetch -> new OffsetRules(context).on(fetch);
      case GroupEvent.TopicsChanged changed -> topicsChanged(context, changed.topics());
      case GroupEvent.PartitionOpened opened -> new OffsetRules(context).on(opened);
      case GroupEvent.Tick tick -> tick(context);
      case GroupEvent.Stalled stalled ->
          table.groups.values().forEach(group -> group.extendSessions(stalled.stalledMs()));
      case GroupEvent.Sweep sweep -> new DeletionRules(context).on(sweep);
      case GroupEvent.DeleteOffsets delete -> new DeletionRules(context).on(delete);
      case GroupEvent.DeleteGroup delete -> new DeletionRules(context).on(delete);
      case GroupEvent.Transactional(long ticket, String id, var request) ->
          new TransactionRules(context).request(ticket, id).on(request);
      case GroupEvent.TransactionalCommit commit -> new TransactionRules(context).on(commit);
      case GroupEvent.TaskFinished(var task, boolean succeeded) ->
          new TransactionRules(context).lifecycle().finished(task, succeeded);
      case GroupEvent.PrepareRepair(long ticket, var partition) -> {
        new TransactionRules(context).lifecycle().prepareRepair(partition);
        context.answer(ticket, new GroupResult.Done());
      }
      case GroupEvent.PartitionTruncated(var partition) ->
          new TransactionRules(context).lifecycle().truncated(partition);
      case GroupEvent.RecordsLost(var partitions) -> fenceReaders(context, partitions);
      case GroupEvent.Restored _ -> restored(context);
      case GroupEvent.RecoverTransactions(var lostWrites) ->
          new TransactionRules(context).lifecycle().recover(lostWrites);
      case GroupEvent.OpenInPartitions(var found) ->
          new TransactionRules(context).lifecycle().abortOrphans(found);
    }
    finishGroups(context);
    context.capacity.finish(context);
    // An event that writes nothing must keep working on a full disk.
    if (context.hasWritten()) {
      table.trimFailedRecords(context);
    }
    table.trimHistories();
    return context.done();
  }

  /** The members and producers in a backup belong to sessions that ended with the old broker. */
  private void restored(EventContext context) {
    for (Group group : List.copyOf(table.groups.values())) {
      group.removeMembers(context, "the broker was restored from a backup");
    }
    new TransactionRules(context).lifecycle().fenceAll();
  }

  private void fenceReaders(EventContext context, Set<PartitionId> partitions) {
    Map<String, List<PartitionId>> byTopic =
        partitions.stream().collect(Collectors.groupingBy(table.topics::nameOf));
    for (Group group : List.copyOf(table.groups.values())) {
      List<PartitionId> read =
          group.describeMembers(context.nowMs).stream()
              .flatMap(member -> member.topics().stream())
              .distinct()
              .flatMap(topic -> byTopic.getOrDefault(topic, List.of()).stream())
              .toList();
      if (!read.isEmpty()) {
        new OffsetRules(context).fence(context.begin(group), read, "%s may have lost records");
      }
    }
  }

  public boolean hasSubscribers(String topic, long nowMs) {
    return table.groups.values().stream()
        .flatMap(group -> group.describeMembers(nowMs).stream())
        .anyMatch(member -> member.topics().contains(topic));
  }

  /** See {@link NeededOffsets#NeededOffsets}. */
  public List<NeededOffsets.Need> neededOffsets(
      Map<PartitionId, Long> finishedMs, GroupEvent.LogStarts starts, long expiryMs) {
    return new NeededOffsets(table, finishedMs, starts, expiryMs).find();
  }

  /** Whether any group has a committed offset in the partition. */
  public boolean hasCommits(PartitionId partition) {
    return table.groups.values().stream()
        .anyMatch(group -> group.offsets.head(partition).isPresent());
  }

  /** The partitions in which a commit was beyond the end of the recovered or repaired log. */
  public Set<PartitionId> loweredCommits() {
    return Set.copyOf(table.loweredCommits);
  }

  private void tick(EventContext context) {
    // All that is due is taken out first: what becomes due by dealing with it waits for a tick.
    List<Timed> due = new ArrayList<>();
    for (Optional<Timed> next = table.deadlines.due(context.nowMs);
        next.isPresent();
        next = table.deadlines.due(context.nowMs)) {
      due.add(next.get());
    }
    due.forEach(timed -> timed.expire(context));
    new TransactionRules(context).lifecycle().tick();
  }

  private void topicsChanged(EventContext context, TopicsView topics) {
    Map<String, String> changes = TopicsView.changes(table.topics, topics);
    boolean deleted =
        table.topics.all().stream().anyMatch(old -> topics.withId(old.id()).isEmpty());
    List<String> restored =
        topics.all().stream()
            .filter(one -> TopicIds.isRestored(one.id()) && table.topics.withId(one.id()).isEmpty())
            .map(TopicsView.TopicView::name)
            .toList();
    table.topics = topics;
    if (deleted) {
      table.usedTopics.dropDeletedTopics(context);
    }
    for (Group group : List.copyOf(table.groups.values())) {
      restored.forEach(topic -> removeSubscribers(context, group, topic));
      if (deleted) {
        group.offsets.deleteIf(context, topics::isDeleted);
      }
      group.topicsChanged(context, changes);
    }
  }

  /**
   * Kafka consumers keep their positions by topic name, and would commit them over the restored
   * offsets. Native and share consumers notice the new topic ID.
   */
  private static void removeSubscribers(EventContext context, Group group, String restoredTopic) {
    if (group.saved.kind() != GroupRecord.Group.NATIVE
        && !group.isShareGroup()
        && group.describeMembers(context.nowMs).stream()
            .anyMatch(member -> member.topics().contains(restoredTopic))) {
      group.removeMembers(context, "topic %s was restored".formatted(restoredTopic));
    }
  }

  private void finishGroups(EventContext context) {
    // Finishing one group touches no other.
    for (Group group : List.copyOf(context.begun())) {
      group.finish(context);
      table.reserve(group);
      table.dropIfBare(group);
    }
  }

  /** How many offsets a sweep at this time would delete. */
  public long expiredOffsets(GroupEvent.Sweep sweep, long wallMs) {
    return new DeletionRules(new EventContext(table, 0, wallMs)).countExpired(sweep);
  }

  /** The estimated heap use of offsets and members. */
  public long memoryBytes() {
    return table.bytes();
  }

  /** See {@link Capacity#usage}. */
  public double usage(long wallMs) {
    return new Capacity(table, wallMs).usage();
  }

  /** The limits of groups and transactions that are full or nearly so. */
  public List<LimitUse> highLimits(long wallMs) {
    return Stream.concat(new Capacity(table, wallMs).highUse(), table.transactions.highUse(wallMs))
        .toList();
  }

  /** For groups that go on where these are given up. */
  public Run run() {
    return new Run(table.opening, table.idsMade, table.numbersMade);
  }

  /** For reading only. */
  public TransactionTable transactions() {
    return table.transactions;
  }

  /** All groups, by name. */
  public List<GroupSummary> list() {
    return table.groups.values().stream().map(Group::summary).toList();
  }

  /** Some groups, by name. */
  public GroupsPart describe(GroupChoice choice, long nowMs) {
    List<GroupDescription> described = new ArrayList<>();
    int partitions = 0;
    for (Group group : table.groupsOf(choice)) {
      if (!choice.visible().test(group.name)) {
        continue;
      }
      if (described.size() == choice.mostGroups()
          || (partitions >= choice.mostPartitions() && !described.isEmpty())) {
        return new GroupsPart(described, true);
      }
      GroupDescription description = description(group, nowMs);
      partitions += description.partitions().size();
      described.add(description);
    }
    return new GroupsPart(described, false);
  }

  /** One group; empty if there is none of that name. */
  public Optional<GroupDescription> describe(String group, long nowMs) {
    return table.group(group).map(found -> description(found, nowMs));
  }

  /** For reading only. Empty unless there is a group of this name and class. */
  public <G extends Group> Optional<G> find(String group, Class<G> type) {
    return table.group(group).filter(type::isInstance).map(type::cast);
  }

  /** For reading only. */
  public <G extends Group> Stream<G> findAll(Class<G> type) {
    return table.groups.values().stream().filter(type::isInstance).map(type::cast);
  }

  /** Checks the sender of an offset fetch. Only KIP-848 groups reject any. */
  public CoordinatorError checkMemberEpoch(String group, String member, int epoch) {
    return table
        .group(group)
        .map(found -> found.checkEpoch(member, epoch))
        .orElse(CoordinatorError.NONE);
  }

  /** The configs that apply to a group, whether it exists or not. */
  public GroupConfig config(String group) {
    return table.config(group);
  }

  /** The sorted names of the groups that have configs of their own. */
  public List<String> configured() {
    return table.configs.keySet().stream()
        .filter(
            name -> !config(name).overrides().keySet().stream().allMatch(GroupConfigKey::isHidden))
        .toList();
  }

  /** Why no group can be called that; empty if one can. */
  public Optional<String> nameError(String group) {
    return Checks.groupName(table, group).map(GroupResult.Refused::message);
  }

  /** The instance ID of each member of a group; it is empty for a dynamic member. */
  public Map<String, String> instancesByMember(String group) {
    Map<String, String> instances = new HashMap<>();
    table
        .group(group)
        .ifPresent(found ->
            found
                .describeMembers(0)
                .forEach(member -> instances.put(member.member(), member.instance())));
    return instances;
  }

  /** Where a group is; empty if there is none of that name. */
  public Optional<GroupPositions> positions(String group) {
    return table.group(group).map(Groups::positionsOf);
  }

  private static GroupPositions positionsOf(Group group) {
    Set<String> topics = new HashSet<>();
    group.describeMembers(0).forEach(member -> topics.addAll(member.topics()));
    return new GroupPositions(
        group.summary(), group.memberIds(), topics, group.offsets.positions());
  }

  private static GroupDescription description(Group group, long nowMs) {
    List<MemberView> members = group.describeMembers(nowMs);
    List<GroupResult.FetchedOffset> commits = group.offsets.fetchAll();
    return new GroupDescription(
        group.summary(),
        group.isInUse() ? Long.MAX_VALUE : group.lastUsedMs(),
        members,
        commits,
        GroupPartitions.of(group.table.topics, members, commits),
        List.copyOf(group.history.all()),
        group.inFlight(),
        group.table.config(group.name));
  }

  /** The whole persistent state: what a replay of all records so far would make. */
  List<GroupRecord> snapshot() {
    return table.snapshot();
  }
}
