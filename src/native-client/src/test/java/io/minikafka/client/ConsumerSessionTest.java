package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Fetch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConsumerSessionTest {

  @Test
  void onlyChangesAreSentUntilTheSessionIsLost() throws Exception {
    try (var server = new FakeServer().topic("t", 3);
        var consumer = Clients.consumer(server, settings -> settings.reset(ResetPolicy.EARLIEST))) {
      for (int i = 0; i < 5; i++) {
        server.next(Api.FETCH, request -> {});
      }
      var all = IntStream.range(0, 3).mapToObj(i -> new TopicPartition("t", i)).toList();
      consumer.assign(all);
      server.pollUntilFetched(consumer, 1);
      assertEquals("1 [] []", respond(server, consumer, true));
      consumer.pause(List.of(all.get(1)));
      assertEquals("2 [] [1]", respond(server, consumer, true));
      assertEquals("0 [0, 2] []", respond(server, consumer, false));
      assertEquals("1 [] []", respond(server, consumer, true));
    }
  }

  /** Responds to the last fetch; returns the next one's sequence, partitions and forgotten ones. */
  private static String respond(FakeServer server, Consumer consumer, boolean session)
      throws Exception {
    List<FakeServer.Request> before = server.received(Api.FETCH);
    var answers =
        before.getLast().as(Fetch.RequestV2.class).request().partitions().stream()
            .map(one ->
                new Fetch.Answer(one.topic(), one.partition(), 0, 0, 0, 1, 0, 0, Bytes.EMPTY))
            .toList();
    before.getLast().reply(new Fetch.ResponseV2(session, answers));
    server.pollUntilFetched(consumer, before.size() + 1);
    Fetch.RequestV2 next = server.received(Api.FETCH).getLast().as(Fetch.RequestV2.class);
    return "%d %s %s"
        .formatted(
            next.sequence(),
            next.request().partitions().stream().map(Fetch.Partition::partition).toList(),
            next.forgotten().stream().map(PartitionId::partition).toList());
  }
}
