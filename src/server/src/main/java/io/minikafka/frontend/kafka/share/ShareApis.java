package io.minikafka.frontend.kafka.share;

import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;

/** Registers the APIs of share consumers and of {@code kafka-share-groups}. */
public final class ShareApis {
  private ShareApis() {}

  public static void register(ApiTable table, KafkaBroker broker) {
    var members = new ShareMembersHandler(broker);
    var records = new ShareFetchHandler(broker);
    var changes = new ShareOffsetWriteHandler(broker);
    table.add(ShareGroupHeartbeatRequestData::new, 1, 1, members::heartbeat);
    table.add(ShareGroupDescribeRequestData::new, 1, 1, members::describe);
    table.add(ShareFetchRequestData::new, 1, 2, records::fetch);
    table.add(ShareAcknowledgeRequestData::new, 1, 2, records::acknowledge);
    table.add(
        DescribeShareGroupOffsetsRequestData::new,
        0,
        1,
        new ShareOffsetReadHandler(broker)::handle);
    table.add(AlterShareGroupOffsetsRequestData::new, 0, 0, changes::alter);
    table.add(DeleteShareGroupOffsetsRequestData::new, 0, 0, changes::delete);
  }
}
