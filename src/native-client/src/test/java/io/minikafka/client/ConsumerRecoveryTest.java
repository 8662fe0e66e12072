package io.minikafka.client;

import static io.minikafka.client.Reading.T0;
import static io.minikafka.client.Reading.T1;
import static io.minikafka.client.Reading.fill;
import static io.minikafka.client.Reading.named;
import static io.minikafka.client.Reading.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Added partitions, lost connections and offline partitions. */
@Timeout(60)
class ConsumerRecoveryTest {
  private static GroupReading latest(FakeServer server, boolean autoCommit) {
    return GroupReading.of(
        Clients.consumer(server, s -> s.reset(ResetPolicy.LATEST)), s -> s.autoCommit(autoCommit));
  }

  @Test
  void partitionAddedBetweenRunsIsNotSkipped() throws Exception {
    for (boolean autoCommit : List.of(true, false)) {
      try (FakeServer server = new FakeServer().topic("t", 2)) {
        server.group.commit(T0, 0);
        fill(server, T1, 0, 3);
        try (GroupReading member = latest(server, autoCommit)) {
          member.pollUntilHeard("assigned t-0 t-1");

          assertEquals(0, member.consumer.position(T1) - member.read.size());
          assertEquals(named(0, 3), member.pollUntilRead(3).read);
        }
      }
    }
  }

  @Test
  void historyOfAPartitionThatTheApplicationNeverCommittedIsNotReplayed() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 2);
        Producer producer = Clients.producer(server)) {
      producer.send(Clients.record("old").inPartition(1).at(0)).get();
      server.group.commit(T0, 0);
      try (GroupReading member = latest(server, false)) {
        member.pollUntilHeard("assigned t-0 t-1");

        assertEquals(1, member.consumer.position(T1));
        assertEquals(List.of(), member.read);
      }
    }
  }

  @Test
  void partitionAddedWhileSubscribedIsNotSkipped() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        GroupReading member = latest(server, false)) {
      member.pollUntilHeard("assigned t-0");
      server.grow("t", 2);
      fill(server, T1, 0, 3);
      server.group.give(server.group.members().getFirst(), T1);
      member.pollUntilHeard("assigned t-1");

      assertEquals(0, member.consumer.position(T1) - member.read.size());
      assertEquals(named(0, 3), member.pollUntilRead(3).read);
    }
  }

  @Test
  void sessionLostBeforeTheFirstCommitSkipsNothing() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        GroupReading member = latest(server, false)) {
      fill(server, T0, 0, 2);
      member.pollUntilHeard("assigned t-0");
      assertEquals(2, member.consumer.position(T0));
      server.group.expel(server.group.members().getFirst());
      server.awaitReceived(Api.JOIN_GROUP, 2);
      fill(server, T0, 2, 5);
      member.pollUntil(() -> member.heard.size() == 3);

      assertEquals(2, member.consumer.position(T0) - member.read.size());
      assertEquals(named(2, 5), member.pollUntilRead(3).read);
    }
  }

  @Test
  void autoCommitWithoutAResponseDoesNotFailPoll() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        GroupReading member =
            GroupReading.of(
                Consumer.open(
                    ConsumerSettings.builder(server.client().requestTimeoutMs(2_000).build())
                        .build()),
                s -> s.autoCommitIntervalMs(0))) {
      fill(server, T0, 0, 3);
      server.next(Api.OFFSET_COMMIT, request -> {});

      member.pollUntil(() -> server.group.committed(T0) == 3);

      assertTrue(member.heard.contains("lost t-0"));
    }
  }

  @Test
  void lookupsAreRetriedOnANewConnection() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Consumer consumer = Clients.consumer(server);
        Admin admin = Admin.open(server.client().build())) {
      fill(server, T0, 0, 3);
      server.next(Api.METADATA, FakeServer.Request::drop);
      assertEquals(1, consumer.partitionCount("t"));
      server.next(Api.LIST_OFFSETS, FakeServer.Request::drop);
      assertEquals(Map.of(T0, 3L), consumer.endOffsets(List.of(T0)));
      server.next(Api.METADATA, FakeServer.Request::drop);
      server.next(Api.OFFSET_FETCH, request -> request.refuse(ErrorCode.NOT_LEADER, "loading"));
      assertEquals(Map.of(), admin.committedOffsets("g", "t"));
    }
  }

  @Test
  void brokerShutdownDoesNotFailPoll() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Consumer consumer = Clients.consumer(server)) {
      fill(server, T0, 0, 3);
      server.next(Api.FETCH, request -> request.refuse(ErrorCode.SHUTTING_DOWN, "stopping"));
      consumer.assign(List.of(T0));

      assertEquals(named(0, 3), read(consumer, 3));
    }
  }

  @Test
  void offlinePartitionIsReportedAndDoesNotBlockTheOthers() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 2);
        Consumer consumer = Clients.consumer(server)) {
      fill(server, T0, 0, 3);
      fill(server, T1, 3, 6);
      server.log("t", 0).offline = true;
      consumer.assign(List.of(T0, T1));

      ServerException e = assertThrows(ServerException.class, () -> read(consumer, 1));
      assertEquals(
          "STORAGE_FAILED: t-0 is offline: its storage failed; see the broker log", e.getMessage());
      assertEquals(named(3, 6), readDespiteStorageFailures(consumer));
      server.log("t", 0).offline = false;
      assertEquals(named(0, 3), readDespiteStorageFailures(consumer));

      server.log("t", 0).offline = true;
      consumer.seek(T0, 1);
      assertEquals(
          e.getMessage(),
          assertThrows(ServerException.class, () -> read(consumer, 1)).getMessage());
      assertEquals(1, consumer.position(T0));
    }
  }

  private static List<String> readDespiteStorageFailures(Consumer consumer) {
    while (true) {
      try {
        return read(consumer, 3);
      } catch (ServerException e) {
        assertEquals(ErrorCode.STORAGE_FAILED, e.error());
      }
    }
  }
}
