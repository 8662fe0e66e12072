package io.minikafka.broker.groups;

import io.minikafka.TopicPartition;
import io.minikafka.group.result.GroupDescription.MemberView;
import java.util.List;
import java.util.OptionalLong;

/**
 * A member of a group as shown to operators, with topic names instead of ids.
 *
 * @param view the coordinator's description of the member
 * @param clientId the name that its client reports; empty if it sent none, or the name is unknown
 * @param host the source of its last request; empty if unknown
 * @param owned the partitions that it owns, sorted by topic and number
 * @param pending the partitions that are assigned to it but still owned by other members, sorted by
 *     topic and number
 */
public record MemberDescription(
    MemberView view,
    String clientId,
    String host,
    List<Owned> owned,
    List<TopicPartition> pending) {

  /**
   * A partition that the member owns.
   *
   * @param grant the assignment epoch: the generation in which the member received the partition
   * @param letGoInMs the time left to release the partition; empty unless it is being revoked
   */
  public record Owned(TopicPartition partition, long grant, OptionalLong letGoInMs) {}
}
