package io.minikafka.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Sends Kafka's requests for one record of partition 0 each. As in Kafka's own consumer, a fetch
 * also accepts the previous job, so a job costs one request and one fsync. Over HTTP it costs two.
 */
final class KafkaJobClient implements JobClient {
  private static final short HEARTBEAT_VERSION = 1;
  private static final short FETCH_VERSION = 2;
  private static final byte RECORD_LIMIT = 1;
  private static final byte ACCEPT = 1;
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final KafkaSocket socket;
  private final String topic;
  private final String group;
  private final Uuid topicId;
  private final String member = Uuid.randomUuid().toString();
  private List<AcknowledgementBatch> accepted = List.of();
  private long nextHeartbeatNanos = System.nanoTime();
  private int sessionEpoch;

  KafkaJobClient(TrialBroker broker, TrialTopic topic, String group) throws IOException {
    this.socket = new KafkaSocket(broker.data().toString(), broker.certificate(), 64 << 10);
    this.topic = topic.name();
    this.group = group;
    this.topicId = topic.id();
    if (broker.security().isPresent()) {
      socket.logIn(Security.USER, broker.security().get().password());
    }
  }

  @Override
  public void send(byte[] job) throws IOException {
    var record = new SimpleRecord(System.currentTimeMillis(), job);
    var data = new TopicProduceData().setName(topic);
    data.partitionData()
        .add(
            new PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    request.topicData().add(data);
    var response =
        new ProduceResponseData(socket.call(request, KafkaSocket.VERSION), KafkaSocket.VERSION);
    check(response.responses().iterator().next().partitionResponses().getFirst().errorCode());
  }

  @Override
  public boolean work(int waitMs, Consumer<ByteBuffer> run) throws IOException {
    if (System.nanoTime() - nextHeartbeatNanos >= 0) {
      heartbeat();
    }
    var wanted = new FetchTopic().setTopicId(topicId);
    wanted.partitions().add(new FetchPartition().setAcknowledgementBatches(accepted));
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(sessionEpoch++)
            .setMaxWaitMs(waitMs)
            .setMaxBytes(1)
            .setMaxRecords(1)
            .setBatchSize(1)
            .setShareAcquireMode(RECORD_LIMIT);
    request.topics().add(wanted);
    var response = new ShareFetchResponseData(socket.call(request, FETCH_VERSION), FETCH_VERSION);
    check(response.errorCode());
    var partition = response.responses().iterator().next().partitions().getFirst();
    check(partition.errorCode());
    check(partition.acknowledgeErrorCode());
    accepted =
        partition.acquiredRecords().stream()
            .map(range ->
                new AcknowledgementBatch()
                    .setFirstOffset(range.firstOffset())
                    .setLastOffset(range.lastOffset())
                    .setAcknowledgeTypes(List.of(ACCEPT)))
            .toList();
    ((MemoryRecords) partition.records()).records().forEach(record -> run.accept(record.value()));
    return !accepted.isEmpty();
  }

  private void heartbeat() throws IOException {
    var join =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setSubscribedTopicNames(List.of(topic));
    check(
        new ShareGroupHeartbeatResponseData(socket.call(join, HEARTBEAT_VERSION), HEARTBEAT_VERSION)
            .errorCode());
    nextHeartbeatNanos = System.nanoTime() + HEARTBEAT_NANOS;
  }

  private static void check(short errorCode) {
    Errors.forCode(errorCode).maybeThrow();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
