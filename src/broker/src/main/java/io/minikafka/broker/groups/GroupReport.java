package io.minikafka.broker.groups;

import io.minikafka.group.result.Rebalance;
import io.minikafka.security.acl.Access;
import java.util.List;

/**
 * The full description of a group at one moment.
 *
 * @param members sorted by id
 * @param rebalances the newest first
 */
public record GroupReport(
    GroupLag lag,
    List<MemberDescription> members,
    List<Rebalance> rebalances,
    List<LagHistory.Sample> history) {
  /**
   * Removes the offsets of topics that the caller may not describe, and any sums that include them.
   */
  public GroupReport visibleTo(Access access) {
    GroupLag visible = lag.visibleTo(access);
    boolean seesAll = visible.partitions().size() == lag.partitions().size();
    return new GroupReport(visible, members, rebalances, seesAll ? history : List.of());
  }
}
