package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Share sessions, and requests that KafkaShareConsumer would not send. */
abstract class ShareProtocolScenarios extends Scenarios {
  private static final int ACCEPT = 1;
  private static final int RELEASE = 2;
  private static final int RENEW = 4;
  private static final byte RECORD_LIMIT = 1;

  private Uuid topicId;

  ShareProtocolScenarios(Target target) {
    super(target);
  }

  @BeforeEach
  void createGroup() throws Exception {
    topicId = createTopic(1);
    admin.alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get();
  }

  @Test
  void invalidHeartbeatsAreRejected() throws Exception {
    for (var request :
        List.of(
            beat("", 0),
            beat("a", 0).setGroupId(""),
            beat("a", 0).setSubscribedTopicNames(List.of()),
            beat("a", 0).setRackId(""),
            beat("a", -2))) {
      assertEquals(Errors.INVALID_REQUEST, send(request), request::toString);
    }
    assertEquals(Errors.UNKNOWN_MEMBER_ID, send(beat("a", 1)));
    assertEquals(Errors.NONE, send(beat("a", 0)));
    assertEquals(Errors.FENCED_MEMBER_EPOCH, send(beat("a", 99)));
    assertEquals(Errors.NONE, send(beat("a", -1)));
  }

  @Test
  void requestsNeedTheNextEpochOfAnOpenSession() throws Exception {
    var a = new Member();
    assertError(Errors.SHARE_SESSION_NOT_FOUND, a.send(a.request(1)).errorCode());
    assertEquals(Errors.SHARE_SESSION_NOT_FOUND, a.acknowledge(-1, 0, 0, ACCEPT));
    assertEquals(Errors.INVALID_SHARE_SESSION_EPOCH, a.acknowledge(0, 0, 0, ACCEPT));
    append(Batches.of("a"));
    a.await("0-0#1");
    assertError(Errors.INVALID_SHARE_SESSION_EPOCH, a.send(a.request(a.epoch + 1)).errorCode());
    assertEquals(Errors.NONE, a.acknowledge(-1, 0, 0, ACCEPT));
    assertError(Errors.SHARE_SESSION_NOT_FOUND, a.send(a.request(a.epoch)).errorCode());
  }

  @Test
  void invalidAcknowledgementsChangeNothing() throws Exception {
    append(Batches.of("a", "b", "c"));
    var a = new Member();
    a.await("0-2#1");
    assertEquals(Errors.INVALID_REQUEST, a.acknowledge(a.epoch++, 2, 1, ACCEPT));
    assertEquals(Errors.INVALID_REQUEST, a.acknowledge(a.epoch++, 0, 2, ACCEPT, ACCEPT));
    assertEquals(Errors.INVALID_REQUEST, a.acknowledge(a.epoch++, 0, 2));
    assertEquals(Errors.INVALID_REQUEST, a.acknowledge(a.epoch++, 0, 2, 9));
    assertEquals(Errors.INVALID_REQUEST, a.acknowledge(a.epoch++, 0, 2, RENEW));
    assertEquals(
        differs(Errors.INVALID_REQUEST, Errors.INVALID_RECORD_STATE),
        a.acknowledge(a.epoch++, 0, 3, ACCEPT));
    var b = new Member();
    b.await();
    assertEquals(Errors.INVALID_RECORD_STATE, b.acknowledge(b.epoch++, 0, 2, ACCEPT));
    assertEquals(Errors.NONE, a.acknowledge(a.epoch++, 0, 2, ACCEPT, RELEASE, ACCEPT));
    b.await("1-1#2");
  }

  @Test
  void closedConnectionReleasesItsRecords() throws Exception {
    append(Batches.of("a"));
    var a = new Member();
    a.await("0-0#1");
    a.connection.close();
    var b = new Member();
    long began = System.nanoTime();
    List<String> acquired = List.of();
    // Well within the 30 s of the lock.
    while (acquired.isEmpty() && System.nanoTime() - began < 20_000_000_000L) {
      acquired = acquired(b.send(b.request(b.epoch++)));
    }
    assertEquals(List.of("0-0#2"), acquired);
  }

  /** KafkaShareConsumer fetches in the background, so only raw requests show the exact order. */
  @Test
  void recordLimitModeAcquiresOnlyWhatItSends() throws Exception {
    append(Batches.of("a", "b", "c", "d", "e"));
    var a = new Member();
    var b = new Member();
    a.awaitWithLimit(2, "0-1#1");
    b.awaitWithLimit(2, "2-3#1");
    a.awaitWithLimit(2, "4-4#1");
  }

  @Test
  void waitingFetchGetsANewRecord() throws Exception {
    append(Batches.of("a"));
    var a = new Member();
    a.await("0-0#1");
    a.connection.send(a.request(a.epoch++).setMaxWaitMs(25_000), 1);
    append(Batches.of("b"));
    List<String> acquired = acquired(a.connection.receive());
    if (broker.apacheKafka() && acquired.isEmpty()) {
      // Kafka sometimes ends the wait early, without the record.
      a.await("1-1#1");
    } else {
      assertEquals(List.of("1-1#1"), acquired);
    }
  }

  @Test
  void unknownTopicFailsOnlyItsPartition() throws Exception {
    var a = new Member();
    var request = a.request(0);
    request.topics().clear();
    request.topics().add(fetchTopic(Uuid.randomUuid()));
    var response = a.send(request);
    assertError(Errors.NONE, response.errorCode());
    assertError(
        Errors.UNKNOWN_TOPIC_ID,
        response.responses().iterator().next().partitions().getFirst().errorCode());
  }

  private ShareGroupHeartbeatRequestData beat(String member, int epoch) {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setMemberEpoch(epoch)
        .setSubscribedTopicNames(List.of(topic));
  }

  private Errors send(ShareGroupHeartbeatRequestData request) throws IOException {
    ShareGroupHeartbeatResponseData response = wire.call(request, 1);
    return Errors.forCode(response.errorCode());
  }

  private static FetchTopic fetchTopic(Uuid id) {
    var wanted = new FetchTopic().setTopicId(id);
    wanted.partitions().add(new FetchPartition());
    return wanted;
  }

  /** Each range as first-last#deliveryCount. */
  private static List<String> acquired(ShareFetchResponseData response) {
    assertError(Errors.NONE, response.errorCode());
    return response.responses().stream()
        .flatMap(one -> one.partitions().stream())
        .flatMap(one -> one.acquiredRecords().stream())
        .map(one -> one.firstOffset() + "-" + one.lastOffset() + "#" + one.deliveryCount())
        .toList();
  }

  private final class Member {
    final String id = Uuid.randomUuid().toString();
    final KafkaWire connection = connect();
    int epoch;

    Member() throws IOException {
      assertEquals(Errors.NONE, ShareProtocolScenarios.this.send(beat(id, 0)));
    }

    ShareFetchRequestData request(int sessionEpoch) {
      var request =
          new ShareFetchRequestData()
              .setGroupId(group)
              .setMemberId(id)
              .setShareSessionEpoch(sessionEpoch)
              .setMaxWaitMs(20)
              .setMinBytes(1)
              .setMaxRecords(100)
              .setBatchSize(100);
      request.topics().add(fetchTopic(topicId));
      return request;
    }

    ShareFetchResponseData send(ShareFetchRequestData request) throws IOException {
      return connection.call(request, 2);
    }

    void await(String... ranges) throws Exception {
      eventually(List.of(ranges), () -> acquired(send(request(epoch++))));
    }

    void awaitWithLimit(int maxRecords, String range) throws Exception {
      eventually(
          List.of(range),
          () ->
              acquired(
                  send(
                      request(epoch++)
                          .setShareAcquireMode(RECORD_LIMIT)
                          .setMaxRecords(maxRecords)
                          .setBatchSize(maxRecords))));
    }

    Errors acknowledge(int sessionEpoch, long first, long last, int... types) throws IOException {
      List<Byte> codes = new ArrayList<>();
      for (int type : types) {
        codes.add((byte) type);
      }
      var batch =
          new AcknowledgementBatch()
              .setFirstOffset(first)
              .setLastOffset(last)
              .setAcknowledgeTypes(codes);
      var acknowledged = new AcknowledgeTopic().setTopicId(topicId);
      acknowledged
          .partitions()
          .add(new AcknowledgePartition().setAcknowledgementBatches(List.of(batch)));
      var request =
          new ShareAcknowledgeRequestData()
              .setGroupId(group)
              .setMemberId(id)
              .setShareSessionEpoch(sessionEpoch);
      request.topics().add(acknowledged);
      ShareAcknowledgeResponseData response = connection.call(request, 2);
      return Errors.forCode(
          response.errorCode() != 0
              ? response.errorCode()
              : response.responses().iterator().next().partitions().getFirst().errorCode());
    }
  }
}
