package io.minikafka.group.nativeprotocol;

import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.MemberState;
import java.util.List;

/**
 * A valid join that waits for the join window to end. It is not in the log yet.
 *
 * @param member its id, which the broker generates in version 0
 * @param known an existing member is changing its subscription
 * @param topics sorted and distinct
 */
record PendingJoin(
    long ticket,
    long connection,
    String member,
    boolean known,
    String instance,
    int sessionMs,
    int rebalanceMs,
    int version,
    String assignor,
    List<String> topics) {

  NativeMemberRecord record(String group) {
    return new NativeMemberRecord(
        new GroupRecord.MemberKey(GroupRecord.MemberKey.NATIVE, group, member),
        MemberState.LIVE,
        instance,
        sessionMs,
        rebalanceMs,
        version,
        topics,
        List.of());
  }
}
