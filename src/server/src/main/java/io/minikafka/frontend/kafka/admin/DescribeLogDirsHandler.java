package io.minikafka.frontend.kafka.admin;

import io.minikafka.broker.BrokerDescription;
import io.minikafka.broker.DiskUse;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** DescribeLogDirs. As in Kafka, partitions that do not exist are left out. */
record DescribeLogDirsHandler(KafkaBroker broker)
    implements KafkaHandler<DescribeLogDirsRequestData> {
  @Override
  public void handle(DescribeLogDirsRequestData request, KafkaCall call) {
    call.respond(
        broker
            .controls()
            .broker()
            .describe()
            .thenApply(outcome -> {
              var result =
                  outcome instanceof Result.Done<BrokerDescription>(var description)
                      ? describe(request, description.disk(), call.access())
                      : new DescribeLogDirsResult()
                          .setErrorCode(call.noteError(AdminErrors.of(outcome).error()));
              return new DescribeLogDirsResponseData().setResults(List.of(result));
            }));
  }

  private DescribeLogDirsResult describe(
      DescribeLogDirsRequestData request, DiskUse disk, Access access) {
    var result =
        new DescribeLogDirsResult()
            .setLogDir(disk.directory())
            .setTotalBytes(disk.fileSystemBytes().orElse(-1))
            .setUsableBytes(disk.usableBytes().orElse(-1));
    for (Topic topic : broker.topics()) {
      List<DescribeLogDirsPartition> sizes =
          selected(request, topic)
              .map(partition ->
                  new DescribeLogDirsPartition()
                      .setPartitionIndex(partition.id().partition())
                      .setPartitionSize(
                          partition.maintenance().stats().map(LogStats::localBytes).orElse(0L)))
              .toList();
      if (!sizes.isEmpty() && access.seesTopic(topic.name())) {
        result.topics().add(new DescribeLogDirsTopic().setName(topic.name()).setPartitions(sizes));
      }
    }
    return result;
  }

  private static Stream<Partition> selected(DescribeLogDirsRequestData request, Topic topic) {
    return request.topics() == null
        ? topic.partitions().stream()
        : request.topics().findAll(topic.name()).stream()
            .flatMap(asked -> asked.partitions().stream())
            .distinct()
            .flatMap(number -> topic.partition(number).stream());
  }
}
