package io.minikafka.broker.offsets;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.admin.AdminEvent.OffsetChange;
import io.minikafka.group.result.GroupSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Describes what a reset would do. {@link OffsetResets#apply} carries it out.
 *
 * @param token identifies the plan in the request that applies it
 * @param expiresAt the time from which the plan can no longer be applied
 * @param generation the group's generation at planning time; 0 if the group did not exist
 * @param members the ids of the group's members at planning time
 * @param partitions all chosen partitions, including unchanged ones, sorted by topic and number
 * @param changes the offsets to set, each with the commit that it expects to replace
 * @param topics the topic names by id, which remain available after a topic is deleted
 * @param warnings the warnings that concern the whole plan, not one partition
 */
public record OffsetPlan(
    String token,
    Instant expiresAt,
    String group,
    GroupSummary.State state,
    long generation,
    List<String> members,
    List<PartitionReset> partitions,
    List<OffsetChange> changes,
    Map<UUID, String> topics,
    List<String> warnings) {
  public OffsetPlan {
    members = List.copyOf(members);
    partitions = List.copyOf(partitions);
    changes = List.copyOf(changes);
    topics = Map.copyOf(topics);
    warnings = List.copyOf(warnings);
  }

  /** The same plan, with each offset that has expired since raised to the start of its log. */
  OffsetPlan raisedTo(GroupEvent.LogStarts starts) {
    List<OffsetChange> raised = new ArrayList<>();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (OffsetChange change : changes) {
      long offset = Math.max(change.offset(), starts.start(change.partition()).orElse(0));
      offsets.put(name(change.partition()), offset);
      raised.add(
          new OffsetChange(
              change.partition(), change.expected(), offset, change.epoch(), change.metadata()));
    }
    List<PartitionReset> effects =
        partitions.stream()
            .map(one ->
                one.raisedTo(
                    offsets.getOrDefault(new TopicPartition(one.topic(), one.partition()), 0L)))
            .toList();
    return new OffsetPlan(
        token, expiresAt, group, state, generation, members, effects, raised, topics, warnings);
  }

  /** The offsets that it sets. */
  ResetTarget.Offsets newOffsets() {
    return new ResetTarget.Offsets(
        changes.stream()
            .map(one ->
                new PartitionOffset(
                    name(one.partition()).topic(), one.partition().partition(), one.offset()))
            .toList());
  }

  /** Names a partition of {@link #changes}, even if its topic has been deleted. */
  TopicPartition name(PartitionId id) {
    return new TopicPartition(
        topics.getOrDefault(id.topicId(), id.topicId().toString()), id.partition());
  }
}
