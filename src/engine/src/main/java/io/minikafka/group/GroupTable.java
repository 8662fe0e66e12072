package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.limit.LargestFamily;
import io.minikafka.limit.NameFamily;
import io.minikafka.transaction.TransactionLimits;
import io.minikafka.transaction.TransactionTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * All groups, and what is asked over all of them: by name and by deadline.
 *
 * <p>Persistent state changes through {@link #apply} only.
 */
public final class GroupTable {
  final List<GroupProtocol> protocols;
  public final GroupLimits limits;
  final TransactionTable transactions;
  final TreeMap<String, Group> groups = new TreeMap<>();

  final LargestFamily largestFamily = new LargestFamily(this::findLargestFamily);

  final EvictionPolicy eviction = new EvictionPolicy(this);

  /** The name of the group that was created last. */
  String newestGroup = "";

  /** Only of the groups that have configs of their own. They outlive their group, as in Kafka. */
  final TreeMap<String, GroupConfig> configs = new TreeMap<>();

  final UsedTopics usedTopics = new UsedTopics();

  public final Deadlines deadlines = new Deadlines();

  public TopicsView topics = TopicsView.EMPTY;

  int formatVersion = FormatVersion.LATEST;

  /** Number of the last opening in the log, 0 before the first. Written by apply only. */
  public long opening;

  /** What all of it takes of the heap, {@link Footprint}, reservations included. */
  private long bytes;

  /** The part of {@link #bytes} that stays when all members leave. */
  private long storedBytes;

  /** The size of each rebalance history, least recently changed first. */
  private final LinkedHashMap<History, Long> histories = new LinkedHashMap<>();

  private long historyBytes;

  /** The memory of all {@link FailedRecords}. It is not part of {@link #bytes}. */
  private long failedBytes;

  /** The same for each {@link FailedArchive}. */
  private long archiveBytes;

  /** Member ids made since the opening. */
  long idsMade;

  /** Assignment numbers made since the opening. */
  long numbersMade;

  private final Map<Class<?>, Object> protocolStates = new HashMap<>();

  /** See {@link Groups#loweredCommits}. */
  final Set<PartitionId> loweredCommits = new HashSet<>();

  GroupTable(
      List<GroupProtocol> protocols, GroupLimits limits, TransactionLimits transactionLimits) {
    this.protocols = protocols;
    this.transactions = new TransactionTable(transactionLimits, limits.maxBytes(), () -> bytes);
    this.limits = limits;
  }

  void apply(GroupRecord record) {
    String name = record.key().group();
    long bytesBefore = bytes;
    switch (record.key()) {
      case GroupRecord.TransactionKey(String id) -> {
        if (record instanceof GroupRecord.Transactional(var value)) {
          transactions.put(value);
        } else {
          transactions.remove(id);
        }
      }
      case GroupRecord.OpeningKey key ->
          opening = record instanceof GroupRecord.Opening made ? made.number() : 0;
      case GroupRecord.GroupKey key -> {
        Group group =
            record instanceof GroupRecord.Group saved
                ? obtain(name, protocol(saved.kind()))
                : obtain(name);
        storedBytes -= group.storedBytes();
        bytes += group.apply(record);
        storedBytes += group.storedBytes();
      }
      case GroupRecord.ConfigKey _ -> {
        long before = Footprint.ofConfig(name, config(name));
        if (record instanceof GroupRecord.Config config) {
          configs.put(name, limits.defaults().withOverrides(config.values()));
        } else {
          configs.remove(name);
        }
        storedChanged(Footprint.ofConfig(name, config(name)) - before);
      }
      case GroupRecord.CommitKey key -> storedChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.DeliveryPageKey key ->
          storedChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.ResetKey key -> storedChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.RedrivenKey key -> storedChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.FailedKey key when key.isArchived() ->
          archiveBytes += obtain(name).offsets.failed.archive.apply(key, record);
      case GroupRecord.FailedKey key ->
          failedBytes += obtain(name).offsets.failed.apply(key, record);
      case GroupRecord.UsedTopicKey key -> {
        storedChanged(usedTopics.apply(key, record));
        // The rest concerns a group, and a Kafka client can give one this key's empty name.
        return;
      }
      case GroupRecord.MemberKey key -> {
        GroupProtocol protocol = GroupProtocol.ofMemberKey(protocols, key.type());
        Group group = groups.get(name);
        // A tombstone never changes the protocol of a group.
        if (record instanceof GroupRecord.MemberRecord
            || (group != null && group.protocol().equals(protocol))) {
          bytes += obtain(name, protocol).applyMember(key.member(), record);
        }
      }
    }
    long growth = bytes - bytesBefore;
    if (growth != 0) {
      largestFamily.changed();
      eviction.groupsChanged();
      if (!(record.key() instanceof GroupRecord.ConfigKey)) {
        group(name).ifPresent(group -> group.recordBytes += growth);
      }
    }
    if (record instanceof GroupRecord.Tombstone) {
      group(name).ifPresent(this::dropIfBare);
    }
  }

  /** Whether the records of {@link FormatVersion#QUEUES} may be written. */
  public boolean hasQueueFormat() {
    return formatVersion >= FormatVersion.QUEUES;
  }

  /** Whether a stored lock may have its duration. */
  public boolean storesLockDurations() {
    return formatVersion >= FormatVersion.QUEUE_TOPICS;
  }

  private void storedChanged(long growth) {
    bytes += growth;
    storedBytes += growth;
  }

  /** The family of names whose groups and configs take the most memory. */
  NameFamily findLargestFamily() {
    List<String> names = new ArrayList<>(groups.keySet());
    configs.keySet().stream().filter(name -> !groups.containsKey(name)).forEach(names::add);
    return NameFamily.largest(names, name -> name, this::bytesOf);
  }

  private long bytesOf(String name) {
    return Footprint.ofConfig(name, config(name))
        + group(name).map(group -> group.recordBytes + group.reservedBytes).orElse(0L);
  }

  long memberBytes() {
    return bytes - storedBytes;
  }

  long bytes() {
    return bytes + transactions.bytes();
  }

  /** Updates the memory reserved for the group. */
  public void reserve(Group group) {
    long pending = group.pendingBytes();
    bytes += pending - group.reservedBytes;
    group.reservedBytes = pending;
  }

  public void historyChanged(History history) {
    long size = history.bytes();
    historyBytes += size - histories.getOrDefault(history, 0L);
    histories.putLast(history, size);
  }

  /**
   * Failed records must not cause a refusal, so they get an eighth of the limit, and only if it is
   * free. The group that has the most archives its oldest ones. A small minimum keeps archived
   * pages large, and their summaries get another eighth.
   */
  void trimFailedRecords(EventContext context) {
    long eighth = limits.maxBytes() / 8;
    long least = hasQueueFormat() ? eighth / 4 : 0;
    ToLongFunction<FailedRecords> size =
        hasQueueFormat() ? FailedRecords::rangeCount : FailedRecords::bytes;
    while (failedBytes > Math.clamp(limits.maxBytes() - bytes() - archiveBytes, least, eighth)) {
      FailedRecords largest = largestFailed(size);
      if (size.applyAsLong(largest) == 0) {
        break;
      }
      largest.shrink(context);
    }
    while (archiveBytes > eighth) {
      largestFailed(failed -> failed.archive.bytes()).forgetOldestArchived(context);
    }
  }

  private FailedRecords largestFailed(ToLongFunction<FailedRecords> size) {
    return groups.values().stream()
        .map(group -> group.offsets.failed)
        .max(Comparator.comparingLong(size))
        .orElseThrow();
  }

  /** Histories are only diagnostics: they get an eighth of the limit, and only if it is free. */
  void trimHistories() {
    while (!histories.isEmpty()
        && historyBytes
            > Math.min(
                limits.maxBytes() / 8, limits.maxBytes() - bytes - failedBytes - archiveBytes)) {
      Map.Entry<History, Long> oldest = histories.pollFirstEntry();
      oldest.getKey().clear();
      historyBytes -= oldest.getValue();
    }
  }

  /**
   * An assignment number above all that were ever used, also by earlier runs and by earlier members
   * of the same id: enough for 2⁴⁰ in each of 2²³ openings.
   */
  public long nextNumber() {
    return (opening << 40) + ++numbersMade;
  }

  /** Nothing is remembered of a group that has nothing in the log. */
  void dropIfBare(Group group) {
    if (!group.isSaved && !group.isInUse() && group.offsets.isEmpty()) {
      groups.remove(group.name, group);
      group.detach();
    }
  }

  /** The configs that apply to a group now, whether it exists or not. */
  public GroupConfig config(String name) {
    return configs.getOrDefault(name, limits.defaults());
  }

  public Optional<Group> group(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  /** Those that are chosen by name, in order. */
  Collection<Group> groupsOf(GroupChoice choice) {
    return choice
        .names()
        .<Collection<Group>>map(names ->
            names.tailSet(choice.after(), false).stream()
                .flatMap(name -> group(name).stream())
                .toList())
        .orElseGet(() -> groups.tailMap(choice.after(), false).values());
  }

  /** The group of this name, of any protocol. A new one is native. */
  public Group obtain(String name) {
    Group group = groups.get(name);
    return group != null ? group : obtain(name, protocol(GroupRecord.Group.NATIVE));
  }

  /** The group of this name. One of another protocol is converted and keeps its offsets. */
  public Group obtain(String name, GroupProtocol protocol) {
    Group group = groups.get(name);
    return group != null && group.protocol().equals(protocol)
        ? group
        : put(protocol.newGroup(this, name));
  }

  /** Adds the group, in place of any other with its name. */
  public Group put(Group group) {
    Group old = groups.put(group.name, group);
    if (old != null) {
      old.detach();
    } else {
      newestGroup = group.name;
    }
    return group;
  }

  GroupProtocol protocol(int kind) {
    return GroupProtocol.ofKind(protocols, kind);
  }

  /** The state that a protocol keeps across its groups. It is created on first use. */
  public <T> T protocolState(Class<T> type, Function<GroupTable, T> create) {
    Object state = protocolStates.get(type);
    if (state == null) {
      state = create.apply(this);
      protocolStates.put(type, state);
    }
    return type.cast(state);
  }

  /** A member id number that was not used since the log was opened. */
  public long nextId() {
    return ++idsMade;
  }

  /** The offsets of a group; empty ones if it does not exist. */
  public CommittedOffsets offsets(String name) {
    return group(name).map(group -> group.offsets).orElseGet(() -> new CommittedOffsets(name));
  }

  /** The whole persistent state, one record for each key, in the order of keys. */
  List<GroupRecord> snapshot() {
    List<GroupRecord> records = new ArrayList<>();
    if (opening > 0) {
      records.add(new GroupRecord.Opening(opening));
    }
    for (Group group : groups.values()) {
      if (group.isSaved) {
        records.add(group.saved);
      }
      records.addAll(group.memberRecords());
      group.offsets.snapshot(records);
    }
    configs.forEach((name, config) ->
        records.add(new GroupRecord.Config(new GroupRecord.ConfigKey(name), config.overrides())));
    records.addAll(usedTopics.all());
    transactions.after("").map(GroupRecord.Transactional::new).forEach(records::add);
    return records;
  }
}
