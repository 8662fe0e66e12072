package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.BACKLOG;
import static io.minikafka.it.isolation.SmallSecureBroker.BACKLOG_PARTITIONS;
import static io.minikafka.it.isolation.SmallSecureBroker.EMPTY;
import static io.minikafka.it.isolation.SmallSecureBroker.FAULTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HEALTHY;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE_BYTES;
import static io.minikafka.it.isolation.SmallSecureBroker.UPLOADS;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

final class KafkaClients extends DataPortClients {
  private static final short PRODUCE_VERSION = 9;
  private static final short FETCH_VERSION = 12;
  private static final String TOPIC = "kafka";

  KafkaClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "frontend.kafka";
  }

  /** Produces, fetches, commits in a new group, and deletes it so that groups do not leak. */
  @Override
  public Application connect() throws IOException {
    var wire = new KafkaWire(startTls(new Socket(InetAddress.getLoopbackAddress(), broker.port())));
    assertTrue(logIn(wire, HEALTHY, PASSWORD));
    return new Application(
        () -> {
          ProduceResponseData produced = wire.call(produce(TOPIC, RECORD_BYTES), PRODUCE_VERSION);
          assertEquals(Errors.NONE, DataRequests.error(produced));
          long offset = DataRequests.produced(produced, 0).baseOffset();
          var fetch = requests(TOPIC).fetch(offset).setMinBytes(1).setMaxWaitMs(WAIT_MS);
          FetchResponseData fetched = wire.call(fetch, FETCH_VERSION);
          assertFalse(DataRequests.records(fetched, 0).isEmpty());
          var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(TOPIC);
          topic.partitions().add(new OffsetCommitRequestData.OffsetCommitRequestPartition());
          var commit = new OffsetCommitRequestData().setGroupId("readers-" + offset);
          OffsetCommitResponseData committed = wire.call(commit.setTopics(List.of(topic)), 8);
          assertEquals(0, committed.topics().getFirst().partitions().getFirst().errorCode());
          var delete = new DeleteGroupsRequestData().setGroupsNames(List.of(commit.groupId()));
          DeleteGroupsResponseData deleted = wire.call(delete, 2);
          assertEquals(0, deleted.results().find(commit.groupId()).errorCode());
        },
        wire);
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> wrongPassword();
      case SLOW_SENDERS -> slowSenders();
      case SLOW_READERS -> slowReaders();
      case IDLE_WAITS -> idleWaits(() -> fetch(EMPTY));
      case LEAKED_CONNECTIONS -> leakedConnections();
      case UNACKNOWLEDGED_WORK -> Crowd.of(SLOW, this::hoard);
    };
  }

  /** A member of a share group that takes one job after another. */
  private void hoard(Crowd.Client client) throws IOException {
    var wire = new KafkaWire(openAndLogIn(client));
    String group = "kafka-hoarders";
    String member = Uuid.randomUuid().toString();
    var describe = new MetadataRequestData();
    describe.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(BACKLOG));
    MetadataResponseData metadata = wire.call(describe, 12);
    var join = new ShareGroupHeartbeatRequestData().setGroupId(group).setMemberId(member);
    wire.call(join.setSubscribedTopicNames(List.of(BACKLOG)), 1);
    var topic = new ShareFetchRequestData.FetchTopic();
    topic.setTopicId(metadata.topics().find(BACKLOG).topicId());
    for (int i = 0; i < BACKLOG_PARTITIONS; i++) {
      topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i));
    }
    var fetch = new ShareFetchRequestData().setGroupId(group).setMemberId(member);
    fetch.setMaxWaitMs(500).setMaxBytes(1 << 20).setMaxRecords(1).setBatchSize(1);
    fetch.setShareAcquireMode((byte) 1).topics().add(topic);
    for (int epoch = 0; ; epoch++) {
      ShareFetchResponseData response = wire.call(fetch.setShareSessionEpoch(epoch), 2);
      if (response.errorCode() != 0) {
        return;
      }
      boolean acquired =
          response.responses().stream()
              .flatMap(one -> one.partitions().stream())
              .anyMatch(partition -> !partition.acquiredRecords().isEmpty());
      if (acquired) {
        client.confirm();
      }
      if (!acquired || epoch == JobClients.HOARDED_JOBS / SLOW) {
        client.settle();
      }
    }
  }

  @Override
  boolean logIn(Socket socket, String password) throws IOException {
    return logIn(new KafkaWire(socket), FAULTY, password);
  }

  private static boolean logIn(KafkaWire wire, String user, String password) throws IOException {
    wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
    SaslAuthenticateResponseData response =
        wire.call(new SaslAuthenticateRequestData().setAuthBytes(plainToken(user, password)), 2);
    return response.errorCode() == 0;
  }

  @Override
  byte[] upload() {
    return KafkaWire.frame(produce(UPLOADS, LARGE_BYTES), PRODUCE_VERSION, 0);
  }

  @Override
  boolean isUploaded(Socket socket) throws IOException {
    var frame = new ByteBufferAccessor(new KafkaWire(socket).readFrame());
    var _ = new ResponseHeaderData(frame, (short) 1);
    return DataRequests.error(new ProduceResponseData(frame, PRODUCE_VERSION)) == Errors.NONE;
  }

  @Override
  byte[] download(int client) {
    return fetch(LARGE);
  }

  private static byte[] fetch(String topic) {
    var request = requests(topic).fetch(0).setMinBytes(1).setMaxWaitMs(WAIT_MS);
    return KafkaWire.frame(request, FETCH_VERSION, 0);
  }

  private static ProduceRequestData produce(String topic, int bytes) {
    return requests(topic).produce(-1, DataRequests.batch("none", "x".repeat(bytes)));
  }

  private static DataRequests requests(String topic) {
    return new DataRequests(topic, Uuid.ZERO_UUID);
  }
}
