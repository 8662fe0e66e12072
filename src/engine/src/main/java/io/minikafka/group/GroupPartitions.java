package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides in which partitions a group can lag: in all partitions of the topics in which it has a
 * commit, an owned partition or a subscription. Omitting a partition without a commit would hide a
 * consumer that fails on its first record.
 */
final class GroupPartitions {
  /**
   * If a group without members has more partitions of a topic without a commit, they are not
   * listed. The lag lookup adds them, and limits what many abandoned groups on a wide topic cost.
   */
  private static final int MAX_UNCOMMITTED = 100;

  private GroupPartitions() {}

  static List<PartitionId> of(
      TopicsView topics, List<MemberView> members, List<FetchedOffset> commits) {
    Map<UUID, List<PartitionId>> committedByTopic = new HashMap<>();
    for (FetchedOffset fetched : commits) {
      PartitionId partition = fetched.partition();
      committedByTopic.computeIfAbsent(partition.topicId(), _ -> new ArrayList<>()).add(partition);
    }
    members.stream()
        .flatMap(member -> topicsOf(member, topics))
        .forEach(id -> committedByTopic.putIfAbsent(id, List.of()));
    return committedByTopic.entrySet().stream()
        .flatMap(entry ->
            topics.withId(entry.getKey()).stream()
                .flatMap(topic -> partitionsOf(topic, entry.getValue(), members.isEmpty())))
        .toList();
  }

  private static Stream<UUID> topicsOf(MemberView member, TopicsView topics) {
    return Stream.concat(
        member.owned().stream().map(owned -> owned.partition().topicId()),
        member.topics().stream().flatMap(name -> topics.named(name).stream()).map(TopicView::id));
  }

  private static Stream<PartitionId> partitionsOf(
      TopicView topic, List<PartitionId> committed, boolean abandoned) {
    return abandoned && topic.partitions() - committed.size() > MAX_UNCOMMITTED
        ? committed.stream()
        : IntStream.range(0, topic.partitions()).mapToObj(n -> new PartitionId(topic.id(), n));
  }
}
