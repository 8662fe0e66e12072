package io.minikafka.frontend.kafka.group;

import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;

/** Registers the APIs for groups and committed offsets. */
public final class GroupApis {
  private GroupApis() {}

  public static void register(ApiTable table, KafkaBroker broker) {
    var coordinator = new CoordinatorCalls(broker);
    var members = new MembershipHandler(coordinator);
    var offsets = new OffsetWriteHandler(broker, coordinator);
    var admin = new GroupAdminHandler(broker);
    table.add(FindCoordinatorRequestData::new, 0, 6, new FindCoordinatorHandler(broker)::handle);
    table.add(JoinGroupRequestData::new, 0, 9, members::join);
    table.add(SyncGroupRequestData::new, 0, 5, members::sync);
    table.add(HeartbeatRequestData::new, 0, 4, members::heartbeat);
    table.add(LeaveGroupRequestData::new, 0, 5, members::leave);
    table.add(OffsetCommitRequestData::new, 2, 10, offsets::commit);
    table.add(OffsetDeleteRequestData::new, 0, 0, offsets::delete);
    table.add(OffsetFetchRequestData::new, 1, 10, new OffsetFetchHandler(broker)::handle);
    table.add(ConsumerGroupHeartbeatRequestData::new, 0, 1, new ConsumerHeartbeatHandler()::handle);
    table.add(
        ConsumerGroupDescribeRequestData::new, 0, 1, new ConsumerDescribeHandler(broker)::handle);
    table.add(DescribeGroupsRequestData::new, 0, 6, admin::describe);
    table.add(ListGroupsRequestData::new, 0, 5, admin::list);
    table.add(DeleteGroupsRequestData::new, 0, 3, admin::delete);
  }
}
