package io.minikafka.frontend.kafka.admin;

import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;

/** Registers the admin APIs for topics, configs and the cluster. */
public final class AdminApis {
  private AdminApis() {}

  public static void register(ApiTable table, KafkaBroker broker, AdminOptions options) {
    var configs = new Configs(broker.data().topics(), broker.data().limits(), options);
    var alter = new AlterConfigsHandler(broker, configs);
    var cluster = new ClusterHandler(broker);
    table.add(
        CreateTopicsRequestData::new,
        2,
        7,
        new CreateTopicsHandler(broker, configs, options.maxReplicationFactor()));
    table.add(DeleteTopicsRequestData::new, 1, 6, new DeleteTopicsHandler(broker));
    table.add(CreatePartitionsRequestData::new, 0, 3, new CreatePartitionsHandler(broker));
    table.add(DeleteRecordsRequestData::new, 0, 2, new DeleteRecordsHandler(broker));
    table.add(DescribeConfigsRequestData::new, 1, 4, new DescribeConfigsHandler(broker, configs));
    table.add(AlterConfigsRequestData::new, 0, 2, alter::replace);
    table.add(IncrementalAlterConfigsRequestData::new, 0, 1, alter::incremental);
    table.add(ListConfigResourcesRequestData::new, 0, 1, cluster::listConfigResources);
    table.add(DescribeClusterRequestData::new, 0, 2, cluster::describe);
    table.add(DescribeLogDirsRequestData::new, 1, 5, new DescribeLogDirsHandler(broker));
    table.add(AlterPartitionReassignmentsRequestData::new, 0, 1, new ReassignmentHandler(broker));
    // kafka-topics --describe sends this. With one broker, no partition is ever being moved.
    table.add(
        ListPartitionReassignmentsRequestData::new,
        0,
        0,
        (_, call) ->
            call.respond(new ListPartitionReassignmentsResponseData().setErrorMessage(null)));
  }
}
