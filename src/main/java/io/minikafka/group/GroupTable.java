package io.minikafka.group;

import io.minikafka.transaction.TransactionLimits;
import io.minikafka.transaction.TransactionTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * All groups, and what is asked over all of them: by name, by connection, by deadline.
 *
 * <p>Persistent state changes through {@link #apply} only.
 */
final class GroupTable {
  final GroupLimits limits;
  final TransactionTable transactions;
  final TreeMap<String, Group> groups = new TreeMap<>();
  final Deadlines deadlines = new Deadlines();

  /** Groups in which joins wait for the end of the window. */
  final Set<NativeGroup> gathering = new LinkedHashSet<>();

  TopicsView topics = TopicsView.EMPTY;

  /** Number of the last opening in the log, 0 before the first. Written by apply only. */
  long opening;

  /** What all of it takes of the heap, {@link Footprint}, reservations included. */
  private long bytes;

  /** The part of {@link #bytes} that stays when all members leave. */
  private long storedBytes;

  /** The size of each rebalance history, least recently changed first. */
  private final LinkedHashMap<History, Long> histories = new LinkedHashMap<>();

  private long historyBytes;

  /** Member ids made since the opening. */
  long idsMade;

  /** Assignment numbers made since the opening. */
  long numbersMade;

  private final Map<Long, Set<Member>> byConnection = new HashMap<>();

  /** Connections that are not being read from, and since when. */
  private final Map<Long, Long> heldSinceMs = new HashMap<>();

  GroupTable(GroupLimits limits, TransactionLimits transactionLimits) {
    this.transactions = new TransactionTable(transactionLimits, limits.maxBytes(), () -> bytes);
    this.limits = limits;
  }

  void apply(GroupRecord record) {
    String name = record.key().group();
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
        Group group = record instanceof GroupRecord.Group saved ? obtainFor(saved) : obtain(name);
        storedBytes -= group.storedBytes();
        bytes += group.apply(record);
        storedBytes += group.storedBytes();
      }
      case GroupRecord.CommitKey key -> offsetsChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.ResetKey key -> offsetsChanged(obtain(name).offsets.apply(key, record));
      case GroupRecord.ConsumerKey key -> {
        if (record instanceof GroupRecord.Consumer || groups.get(name) instanceof ConsumerGroup) {
          bytes += obtainConsumer(name).applyMember(key.member(), record);
        }
      }
      case GroupRecord.MemberKey key -> {
        // A tombstone never changes the kind of a group.
        if (record instanceof GroupRecord.Member || nativeGroup(name).isPresent()) {
          bytes += obtainNative(name).applyMember(key.member(), record);
        }
      }
    }
    if (record instanceof GroupRecord.Tombstone) {
      group(name).ifPresent(this::dropIfBare);
    }
  }

  private void offsetsChanged(long growth) {
    bytes += growth;
    storedBytes += growth;
  }

  long memberBytes() {
    return bytes - storedBytes;
  }

  long bytes() {
    return bytes + transactions.bytes();
  }

  /** Updates the memory reserved for the group. */
  void reserve(Group group) {
    long pending = group.pendingBytes();
    bytes += pending - group.reservedBytes;
    group.reservedBytes = pending;
  }

  void historyChanged(History history) {
    long size = history.bytes();
    historyBytes += size - histories.getOrDefault(history, 0L);
    histories.putLast(history, size);
  }

  /** Histories are only diagnostics: they get an eighth of the limit, and only if it is free. */
  void trimHistories() {
    while (!histories.isEmpty()
        && historyBytes > Math.min(limits.maxBytes() / 8, limits.maxBytes() - bytes)) {
      Map.Entry<History, Long> oldest = histories.pollFirstEntry();
      oldest.getKey().clear();
      historyBytes -= oldest.getValue();
    }
  }

  /**
   * An assignment number above all that were ever used, also by earlier runs and by earlier members
   * of the same id: enough for 2⁴⁰ in each of 2²³ openings.
   */
  long nextNumber() {
    return (opening << 40) + ++numbersMade;
  }

  /** Nothing is remembered of a group that has nothing in the log. */
  void dropIfBare(Group group) {
    if (!group.isSaved && !group.isInUse() && group.offsets.isEmpty()) {
      groups.remove(group.name, group);
      deadlines.forget(group);
      gathering.remove(group);
    }
  }

  Optional<Group> group(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  /** Those that are chosen by name, in order. */
  Collection<Group> groupsOf(GroupChoice choice) {
    return choice
        .names()
        .<Collection<Group>>map(
            names ->
                names.tailSet(choice.after(), false).stream()
                    .flatMap(name -> group(name).stream())
                    .toList())
        .orElseGet(() -> groups.tailMap(choice.after(), false).values());
  }

  Group obtain(String name) {
    return groups.computeIfAbsent(name, key -> new NativeGroup(key, limits.maxRebalances()));
  }

  Optional<NativeGroup> nativeGroup(String name) {
    return groups.get(name) instanceof NativeGroup group ? Optional.of(group) : Optional.empty();
  }

  Optional<Member> nativeMember(String group, String id) {
    return nativeGroup(group).flatMap(found -> found.member(id));
  }

  NativeGroup obtainNative(String name) {
    return switch (obtain(name)) {
      case NativeGroup group -> group;
      case Group group -> replace(group, new NativeGroup(group));
    };
  }

  /** The group of this record, converted to the record's kind. */
  private Group obtainFor(GroupRecord.Group record) {
    if (record.kind() == GroupRecord.Group.CONSUMER) {
      return obtainConsumer(record.key().group());
    }
    if (record.classic().isEmpty()) {
      return obtainNative(record.key().group());
    }
    Group group = obtain(record.key().group());
    return group instanceof ClassicGroup ? group : replace(group, new ClassicGroup(group, this));
  }

  private ConsumerGroup obtainConsumer(String name) {
    Group group = obtain(name);
    return group instanceof ConsumerGroup found
        ? found
        : replace(group, new ConsumerGroup(group, this));
  }

  <G extends Group> G replace(Group old, G group) {
    deadlines.forget(old);
    gathering.remove(old);
    groups.put(group.name, group);
    return group;
  }

  /** The offsets of a group; empty ones if it does not exist. */
  CommittedOffsets offsets(String name) {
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
    transactions.after("").map(GroupRecord.Transactional::new).forEach(records::add);
    return records;
  }

  /** The member was heard on the connection. */
  void heard(Member member, long connection, long nowMs) {
    member.connection = connection;
    member.heardAtMs = nowMs;
    member.held = heldSinceMs.containsKey(connection);
    if (member.connections.add(connection)) {
      byConnection.computeIfAbsent(connection, key -> new HashSet<>()).add(member);
    }
  }

  /** The member is gone for good. */
  void forget(Member member) {
    deadlines.forget(member);
    for (long connection : member.connections) {
      Set<Member> members = byConnection.get(connection);
      if (members != null) {
        members.remove(member);
        if (members.isEmpty()) {
          byConnection.remove(connection);
        }
      }
    }
    member.connections.clear();
  }

  /** Members that were heard on the connection, in a fixed order. */
  List<Member> heardOn(long connection) {
    return byConnection.getOrDefault(connection, Set.of()).stream()
        .sorted(Comparator.comparing((Member one) -> one.group.name).thenComparing(Member::id))
        .toList();
  }

  void closed(long connection) {
    for (Member member : byConnection.getOrDefault(connection, Set.of())) {
      member.connections.remove(connection);
    }
    byConnection.remove(connection);
  }

  void hold(long connection, long nowMs) {
    if (heldSinceMs.putIfAbsent(connection, nowMs) == null) {
      lastHeardOn(connection).forEach(member -> member.held = true);
    }
  }

  /** Sessions go on where they stood still. */
  void free(long connection, long nowMs) {
    Long sinceMs = heldSinceMs.remove(connection);
    if (sinceMs != null) {
      for (Member member : lastHeardOn(connection)) {
        member.held = false;
        member.extend(nowMs - sinceMs);
        deadlines.watch(member);
      }
    }
  }

  private List<Member> lastHeardOn(long connection) {
    return heardOn(connection).stream().filter(one -> one.connection == connection).toList();
  }
}
