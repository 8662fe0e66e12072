package io.minikafka.broker.groups;

import io.minikafka.group.Rebalance;
import io.minikafka.security.Access;
import java.util.List;

/**
 * All there is to say about a group at one moment.
 *
 * @param members by id
 * @param rebalances the newest first
 */
public record GroupReport(
    GroupLag lag, List<MemberDescription> members, List<Rebalance> rebalances) {
  /** Without the offsets of topics that the caller may not describe. */
  public GroupReport visibleTo(Access access) {
    return new GroupReport(lag.visibleTo(access), members, rebalances);
  }
}
