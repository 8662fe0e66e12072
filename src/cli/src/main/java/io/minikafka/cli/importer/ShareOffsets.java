package io.minikafka.cli.importer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;

/**
 * Reads the start offsets of a share group. Kafka's admin client is not used, because it drops the
 * partitions that have an error.
 */
final class ShareOffsets {
  private static final byte ACKNOWLEDGED = 2;
  private static final byte ARCHIVED = 4;

  private final Cluster cluster;
  private final boolean isSource;
  private boolean readsState;

  ShareOffsets(Cluster cluster, boolean isSource) {
    this.cluster = cluster;
    this.isSource = isSource;
    this.readsState = isSource;
  }

  /** A partition in which the group has not chosen a start yet is left out. */
  Map<TopicPartition, Long> read(String group, Predicate<String> topics) throws IOException {
    var all = new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(null);
    var request =
        new DescribeShareGroupOffsetsRequest.Builder(
            new DescribeShareGroupOffsetsRequestData().setGroups(List.of(all)));
    var response =
        (DescribeShareGroupOffsetsResponse)
            cluster.call(coordinator(CoordinatorType.GROUP, group), request);
    var found = response.data().groups().getFirst();
    cluster.check(
        Errors.forCode(found.errorCode()), "cannot read its start offsets", found.errorMessage());
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (var topic : found.topics()) {
      Cluster.Topic current = cluster.topics().get(topic.topicName());
      if (current == null || !topics.test(topic.topicName())) {
        continue;
      }
      if (isSource) {
        // Kafka delivers the partitions that were added since the group last ran from offset 0.
        current.partitions().forEach(partition -> starts.putIfAbsent(partition, 0L));
      }
      for (var one : topic.partitions()) {
        var partition = new TopicPartition(topic.topicName(), one.partitionIndex());
        cluster.check(
            Errors.forCode(one.errorCode()),
            "cannot read its start offset in " + partition,
            one.errorMessage());
        starts.put(partition, firstUnfinished(group, topic.topicId(), one));
      }
    }
    starts.values().removeIf(start -> start < 0);
    return starts;
  }

  /**
   * Kafka's start offset lags by the last acknowledgements. Only the share coordinator's state has
   * them, which needs the permission cluster-action. Without it, they are delivered again.
   */
  private long firstUnfinished(
      String group, Uuid topicId, DescribeShareGroupOffsetsResponsePartition described)
      throws IOException {
    long start = described.startOffset();
    if (start < 0 || !readsState) {
      return start;
    }
    try {
      int partition = described.partitionIndex();
      Node node = coordinator(CoordinatorType.SHARE, group + ":" + topicId + ":" + partition);
      // With the leader epoch that it has stored, the coordinator writes nothing.
      var position =
          new PartitionData().setPartition(partition).setLeaderEpoch(described.leaderEpoch());
      var topic = new ReadStateData().setTopicId(topicId).setPartitions(List.of(position));
      var request =
          new ReadShareGroupStateRequest.Builder(
              new ReadShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic)));
      var response = (ReadShareGroupStateResponse) cluster.call(node, request);
      var state = response.data().results().getFirst().partitions().getFirst();
      cluster.check(Errors.forCode(state.errorCode()), "cannot read its state", null);
      start = Math.max(start, state.startOffset());
      for (var batch : state.stateBatches()) {
        if (batch.firstOffset() <= start
            && (batch.deliveryState() == ACKNOWLEDGED || batch.deliveryState() == ARCHIVED)) {
          start = Math.max(start, batch.lastOffset() + 1);
        }
      }
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      readsState = e instanceof RetryException;
    }
    return start;
  }

  private Node coordinator(CoordinatorType type, String key) throws IOException {
    var request =
        new FindCoordinatorRequest.Builder(
            new FindCoordinatorRequestData()
                .setKeyType(type.id())
                .setCoordinatorKeys(List.of(key)));
    var response = (FindCoordinatorResponse) cluster.call(cluster.anyBroker(), request);
    var found = response.coordinators().getFirst();
    cluster.check(Errors.forCode(found.errorCode()), "cannot find its coordinator", null);
    return new Node(found.nodeId(), found.host(), found.port());
  }
}
