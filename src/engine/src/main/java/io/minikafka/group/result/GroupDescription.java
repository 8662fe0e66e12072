package io.minikafka.group.result;

import io.minikafka.PartitionId;
import io.minikafka.group.config.GroupConfig;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * All there is to know about a group.
 *
 * @param lastUsedMs when it last had a member or a commit; the highest value while it has members
 * @param partitions those in which the group can lag, with or without a commit
 * @param rebalances the newest first
 * @param inFlight the locked records of a share group, in the partitions that have any
 */
public record GroupDescription(
    GroupSummary summary,
    long lastUsedMs,
    List<MemberView> members,
    List<GroupResult.FetchedOffset> commits,
    List<PartitionId> partitions,
    List<Rebalance> rebalances,
    Map<PartitionId, Long> inFlight,
    GroupConfig config) {

  /**
   * A member.
   *
   * @param instance empty unless it is a static member
   * @param sessionAgeMs since it was heard of; since the groups were read, if it was not since then
   * @param sessionLeftMs until its session is over
   * @param connection the one it was last heard on; 0 if it was not since the groups were read
   * @param pending partitions that are meant for it and still with others
   * @param clientId empty for a native member, whose client is known from its connection
   * @param host empty for a native member
   */
  public record MemberView(
      String member,
      String instance,
      MemberState state,
      int version,
      int sessionMs,
      int rebalanceMs,
      long sessionAgeMs,
      long sessionLeftMs,
      long connection,
      List<String> topics,
      List<OwnedView> owned,
      List<PartitionId> pending,
      String clientId,
      String host) {}

  /**
   * A partition that a member owns.
   *
   * @param letGoInMs until when it must have let go; empty unless it was asked to
   */
  public record OwnedView(PartitionId partition, long grant, OptionalLong letGoInMs) {}
}
