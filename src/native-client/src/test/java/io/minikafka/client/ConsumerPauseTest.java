package io.minikafka.client;

import static io.minikafka.client.Reading.T0;
import static io.minikafka.client.Reading.T1;
import static io.minikafka.client.Reading.fill;
import static io.minikafka.client.Reading.named;
import static io.minikafka.client.Reading.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.protocol.Api;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConsumerPauseTest {
  @Test
  void pausedPartitionKeepsItsPositionWhileOthersAreRead() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 2);
        Consumer consumer =
            Clients.consumer(server, s -> s.maxPollRecords(5).fetchMaxWaitMs(60_000))) {
      fill(server, T0, 0, 20);
      consumer.assign(List.of(T0, T1));
      assertEquals(named(0, 5), read(consumer, 5));

      consumer.pause(List.of(T0));
      fill(server, T1, 100, 110);

      assertEquals(named(100, 110), read(consumer, 10));
      assertEquals(Set.of(T0), consumer.paused());
      assertEquals(5, consumer.position(T0));
      consumer.resume(List.of(T0, T1));
      assertEquals(named(5, 20), read(consumer, 15));
    }
  }

  @Test
  void pausingAllPartitionsKeepsFetchedRecords() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Consumer consumer = Clients.consumer(server, s -> s.maxPollRecords(5).fetchMaxWaitMs(0))) {
      fill(server, T0, 0, 20);
      consumer.assign(List.of(T0));
      for (int from = 0; from < 20; from += 5) {
        assertEquals(named(from, from + 5), read(consumer, 5));
        consumer.pause(List.of(T0));
        assertEquals(List.of(), consumer.poll(Duration.ofMillis(10)));
        consumer.resume(List.of(T0));
      }

      server.awaitReceived(Api.FETCH, 2);
      assertEquals(2, server.received(Api.FETCH).size());
    }
  }

  @Test
  void pauseSurvivesARebalanceUnlessThePartitionIsRevoked() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 2);
        GroupReading member = GroupReading.of(server)) {
      member.pollUntilHeard("assigned t-0 t-1").consumer.pause(List.of(T0, T1));
      fill(server, T0, 0, 3);
      fill(server, T1, 3, 6);
      String id = server.group.members().getFirst();

      server.group.take(id, T1);
      member.pollUntilHeard("revoked t-1");
      assertThrows(IllegalArgumentException.class, () -> member.consumer.resume(List.of(T0, T1)));
      server.group.give(id, T1);

      assertEquals(named(3, 6), member.pollUntilRead(3).read);
      assertEquals(Set.of(T0), member.consumer.paused());
    }
  }
}
