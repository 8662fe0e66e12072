package io.minikafka.cli.importer;

import io.minikafka.text.Listing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/**
 * Copies and compares committed offsets, and the start offsets of share groups. Leader epochs are
 * dropped, because they describe the source's log.
 */
final class GroupOffsets {
  private final Cluster source;
  private final Cluster target;
  private final Predicate<String> selected;
  private final Report report;
  private final ShareOffsets sourceShares;
  private final ShareOffsets targetShares;

  /** What this process last found on the target or wrote to it, by group. */
  private final Map<String, Map<TopicPartition, OffsetAndMetadata>> copied = new HashMap<>();

  private Map<String, GroupType> types = Map.of();

  GroupOffsets(Cluster source, Cluster target, Predicate<String> selected, Report report) {
    this.source = source;
    this.target = target;
    this.selected = selected;
    this.report = report;
    this.sourceShares = new ShareOffsets(source, true);
    this.targetShares = new ShareOffsets(target, false);
  }

  /** The source's selected groups, as of the last {@link #read}. */
  Map<String, GroupType> types() {
    return types;
  }

  /** The source's offsets in these topics, by group. */
  Map<String, Map<TopicPartition, OffsetAndMetadata>> read(Set<String> topics) throws IOException {
    types = list();
    var offsets = read(source, types.keySet(), topics::contains);
    offsets.values().removeIf(Map::isEmpty);
    for (var group : offsets.entrySet()) {
      if (types.get(group.getKey()) == GroupType.STREAMS) {
        report.note(
            "group %s needs group.protocol=classic on the target".formatted(group.getKey()));
      } else if (isShare(group.getKey())) {
        noteMissingStarts(group.getKey(), group.getValue().keySet());
      }
    }
    return offsets;
  }

  /**
   * Kafka stores a share group's start in a partition only after the first acknowledgement there.
   */
  private void noteMissingStarts(String group, Set<TopicPartition> started) throws IOException {
    for (String topic : started.stream().map(TopicPartition::topic).distinct().toList()) {
      var others =
          source.topic(topic).partitions().stream()
              .filter(partition -> !started.contains(partition))
              .map(TopicPartition::toString)
              .toList();
      if (!others.isEmpty()) {
        report.note(
            "group %s has no start offset in %s, and receives all records there on the target"
                .formatted(group, Listing.of(others, 3)));
      }
    }
  }

  /** One broker's error does not hide the groups of the others. */
  private Map<String, GroupType> list() throws IOException {
    Map<String, GroupType> found = new TreeMap<>();
    var result = source.admin().listGroups();
    for (GroupListing group : source.get(result.valid())) {
      if (selected.test(group.groupId())) {
        found.put(group.groupId(), group.type().orElse(GroupType.CLASSIC));
      }
    }
    report.attemptOther(
        "group",
        "groups",
        () -> {
          source.checkCoordinators();
          source.get("cannot list all of them", result.all());
        });
    return found;
  }

  private boolean isShare(String group) {
    return types.get(group) == GroupType.SHARE;
  }

  private Map<String, Map<TopicPartition, OffsetAndMetadata>> read(
      Cluster cluster, Collection<String> groups, Predicate<String> topics) throws IOException {
    Map<String, Map<TopicPartition, OffsetAndMetadata>> all = new TreeMap<>();
    List<String> consumerGroups = new ArrayList<>();
    for (String group : groups) {
      if (report.isGroupUnavailable(group)) {
        continue;
      }
      if (isShare(group)) {
        report.attemptGroup(
            group,
            () -> {
              Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
              (cluster == source ? sourceShares : targetShares)
                  .read(group, topics)
                  .forEach(
                      (partition, start) -> offsets.put(partition, new OffsetAndMetadata(start)));
              all.put(group, offsets);
            });
      } else {
        consumerGroups.add(group);
      }
    }
    for (List<String> some : Cluster.chunks(consumerGroups, Cluster.NAMES_PER_REQUEST)) {
      Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
      some.forEach(group -> request.put(group, new ListConsumerGroupOffsetsSpec()));
      var result = cluster.admin().listConsumerGroupOffsets(request);
      for (String group : some) {
        report.attemptGroup(
            group,
            () -> {
              Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
              cluster
                  .get("cannot read its offsets", result.partitionsToOffsetAndMetadata(group))
                  .forEach((partition, commit) -> {
                    if (commit != null && topics.test(partition.topic())) {
                      offsets.put(
                          partition, new OffsetAndMetadata(commit.offset(), commit.metadata()));
                    }
                  });
              all.put(group, offsets);
            });
      }
    }
    return all;
  }

  /** Lowers the offsets to the target's log ends, and drops those of other partitions. */
  static void limit(
      Map<String, Map<TopicPartition, OffsetAndMetadata>> groups, Map<TopicPartition, Long> ends) {
    for (var offsets : groups.values()) {
      offsets.keySet().removeIf(partition -> !ends.containsKey(partition));
      offsets.replaceAll((partition, commit) ->
          new OffsetAndMetadata(
              Math.min(commit.offset(), ends.getOrDefault(partition, 0L)), commit.metadata()));
    }
    groups.values().removeIf(Map::isEmpty);
  }

  void copy(Map<String, Map<TopicPartition, OffsetAndMetadata>> wanted) throws IOException {
    List<String> changed =
        wanted.entrySet().stream()
            .filter(group -> !group.getValue().equals(copied.get(group.getKey())))
            .map(Map.Entry::getKey)
            .toList();
    for (var current : read(target, changed, _ -> true).entrySet()) {
      String group = current.getKey();
      report.attemptGroup(
          group, () -> copy(group, wanted.getOrDefault(group, Map.of()), current.getValue()));
    }
  }

  private void copy(
      String group,
      Map<TopicPartition, OffsetAndMetadata> wanted,
      Map<TopicPartition, OffsetAndMetadata> current)
      throws IOException {
    Map<TopicPartition, OffsetAndMetadata> changes = differences(group, wanted, current);
    for (var change : changes.entrySet()) {
      OffsetAndMetadata present = current.get(change.getKey());
      // The consumers may have moved to the target and be restarting.
      if (present != null
          && present.offset() > change.getValue().offset()
          && !present.equals(copied.getOrDefault(group, Map.of()).get(change.getKey()))) {
        throw new IOException(
            "it is further on the target in %s; delete it there to get the source's offsets"
                .formatted(change.getKey()));
      }
    }
    if (!changes.isEmpty()) {
      try {
        // The target refuses this atomically while the group has members.
        target.get("cannot set its offsets", alter(group, changes));
      } catch (IOException e) {
        throw e.getCause() instanceof UnknownMemberIdException
                || e.getCause() instanceof GroupNotEmptyException
            ? new IOException("it has members on the target, so its offsets were not copied", e)
            : e;
      }
    }
    copied.put(group, wanted);
  }

  private Future<Void> alter(String group, Map<TopicPartition, OffsetAndMetadata> offsets)
      throws IOException {
    if (!isShare(group)) {
      return target.admin().alterConsumerGroupOffsets(group, offsets).all();
    }
    Map<TopicPartition, Long> starts = new HashMap<>();
    offsets.forEach((partition, start) -> starts.put(partition, start.offset()));
    return target.admin().alterShareGroupOffsets(group, starts).all();
  }

  /** The wanted offsets that the target does not have. */
  private Map<TopicPartition, OffsetAndMetadata> differences(
      String group,
      Map<TopicPartition, OffsetAndMetadata> wanted,
      Map<TopicPartition, OffsetAndMetadata> current)
      throws IOException {
    Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>(wanted);
    changes.entrySet().removeIf(change -> change.getValue().equals(current.get(change.getKey())));
    if (isShare(group)) {
      // A share group cannot start before its log, so all offsets up to there mean the same.
      for (var log : target.extents(List.copyOf(changes.keySet())).entrySet()) {
        OffsetAndMetadata present = current.get(log.getKey());
        long start = Objects.requireNonNull(wanted.get(log.getKey())).offset();
        if (present != null && Math.max(start, present.offset()) <= log.getValue().start()) {
          changes.remove(log.getKey());
        }
      }
    }
    return changes;
  }

  void verify(Map<String, Map<TopicPartition, OffsetAndMetadata>> wanted) throws IOException {
    for (var current : read(target, wanted.keySet(), _ -> true).entrySet()) {
      String group = current.getKey();
      report.attemptGroup(
          group,
          () -> {
            var lacking =
                differences(group, wanted.getOrDefault(group, Map.of()), current.getValue());
            if (!lacking.isEmpty()) {
              var first = lacking.entrySet().iterator().next();
              throw new IOException(
                  "the target lacks its %s at offset %d of %s"
                      .formatted(
                          isShare(group) ? "start" : "commit",
                          first.getValue().offset(),
                          first.getKey()));
            }
          });
    }
  }
}
