package io.minikafka.group;

import static java.util.stream.Collectors.groupingBy;

import io.minikafka.PartitionId;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.UsedTopic;
import io.minikafka.group.record.GroupRecord.UsedTopicKey;
import io.minikafka.group.record.Progress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Keeps the {@link Progress} of share groups whose offsets were deleted, so that a deletion does
 * not make their topics look unused to {@link TopicUse}. A topic has one record, which ends with
 * the topic. Release 0.13.0 also stored consumer groups. Their entries look the same, and still
 * count.
 *
 * <p>A record tells the last {@link #MAX_GROUPS} groups apart, and merges earlier ones. It merges
 * more of them while all records exceed a sixteenth of the groups' memory. A deletion is never
 * refused, so beyond that share, a topic keeps one merged entry for each partition.
 */
final class UsedTopics {
  static final int MAX_GROUPS = 8;

  // Written by apply only.
  private final Map<UUID, UsedTopic> records = new TreeMap<>();
  private long bytes;

  /** Applies a record or its tombstone and returns the change in memory use. */
  long apply(UsedTopicKey key, GroupRecord record) {
    long growth =
        record instanceof UsedTopic used
            ? Footprint.of(used) - Footprint.of(records.put(key.topic(), used))
            : -Footprint.of(records.remove(key.topic()));
    bytes += growth;
    return growth;
  }

  /** In the order of deletion. */
  List<Progress> of(UUID topic) {
    UsedTopic record = records.get(topic);
    return record == null ? List.of() : record.groups();
  }

  Collection<UsedTopic> all() {
    return records.values();
  }

  /** Call this before deleting the group's offsets in these partitions. */
  void remember(EventContext context, Group group, Collection<PartitionId> partitions) {
    if (!group.isShareGroup() || !context.table.hasQueueFormat()) {
      return;
    }
    long id = Progress.idOf(group.name);
    partitions.stream()
        .collect(groupingBy(PartitionId::topicId, TreeMap::new, Collectors.toList()))
        .forEach((topic, inTopic) -> add(context, topic, id, progress(group, id, inTopic)));
  }

  static List<Progress> progress(Group group, long id, List<PartitionId> partitions) {
    return partitions.stream()
        .flatMap(
            one -> group.offsets.get(one).map(at -> Progress.of(id, one.partition(), at)).stream())
        .toList();
  }

  private void add(EventContext context, UUID topic, long group, List<Progress> added) {
    if (added.isEmpty()) {
      return;
    }
    Set<Integer> replaced = added.stream().map(Progress::partition).collect(Collectors.toSet());
    List<Progress> entries = new ArrayList<>(of(topic));
    entries.removeIf(one -> one.group() == group && replaced.contains(one.partition()));
    entries.addAll(added);
    save(context, topic, entries);
    List<Long> named =
        entries.stream()
            .map(Progress::group)
            .filter(id -> id != Progress.MERGED)
            .distinct()
            .toList();
    for (int i = 0; i < named.size(); i++) {
      if (named.size() - i > MAX_GROUPS || bytes > context.table.limits.maxBytes() / 16) {
        save(context, topic, merged(of(topic), named.get(i)));
      }
    }
  }

  private static List<Progress> merged(List<Progress> entries, long group) {
    Map<Integer, Progress> furthest = new TreeMap<>();
    List<Progress> kept = new ArrayList<>();
    for (Progress one : entries) {
      if (one.group() == group || one.group() == Progress.MERGED) {
        furthest.put(one.partition(), one.merge(furthest.getOrDefault(one.partition(), one)));
      } else {
        kept.add(one);
      }
    }
    kept.addAll(0, furthest.values());
    return kept;
  }

  /** New records will reuse the offsets from {@code end} on. */
  void truncate(EventContext context, PartitionId partition, long end) {
    save(
        context,
        partition.topicId(),
        of(partition.topicId()).stream()
            .map(one -> one.partition() == partition.partition() ? one.truncatedTo(end) : one)
            .toList());
  }

  void dropDeletedTopics(EventContext context) {
    records.keySet().stream()
        .filter(topic -> context.table.topics.withId(topic).isEmpty())
        .toList()
        .forEach(topic -> context.delete(new UsedTopicKey(topic)));
  }

  private void save(EventContext context, UUID topic, List<Progress> entries) {
    if (!entries.equals(of(topic))) {
      context.write(new UsedTopic(new UsedTopicKey(topic), entries));
    }
  }
}
