package io.minikafka.broker.groups;

import io.minikafka.group.result.Rebalance;
import io.minikafka.security.Access;
import java.util.List;

/**
 * All there is to say about a group at one moment.
 *
 * @param members by id
 * @param rebalances the newest first
 */
public record GroupReport(
    GroupLag lag,
    List<MemberDescription> members,
    List<Rebalance> rebalances,
    List<LagHistory.Sample> history) {
  /** Without the offsets of topics that the caller may not describe, or sums over them. */
  public GroupReport visibleTo(Access access) {
    GroupLag visible = lag.visibleTo(access);
    boolean seesAll = visible.partitions().size() == lag.partitions().size();
    return new GroupReport(visible, members, rebalances, seesAll ? history : List.of());
  }
}
