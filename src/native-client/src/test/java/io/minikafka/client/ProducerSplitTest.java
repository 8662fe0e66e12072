package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splitting a batch that is too large, and failures during its retry. */
@Timeout(60)
class ProducerSplitTest {
  private static final FakeServer.Behaviour TOO_LARGE =
      request -> request.refuse(ErrorCode.MESSAGE_TOO_LARGE, "too large");

  private static Producer pairs(FakeServer server, boolean idempotence) {
    return Clients.producer(
        server, s -> s.batchRecords(2).lingerMs(600_000).idempotence(idempotence));
  }

  /** Sends a large batch (a, b) and then a small one (c, d). */
  private static List<String> sendLargeThenSmall(Producer producer) throws Exception {
    Outcomes outcomes = new Outcomes(4);
    producer.send(Clients.record("a".repeat(2_000)), outcomes.of("a"));
    producer.send(Clients.record("b".repeat(2_000)), outcomes.of("b"));
    producer.send(Clients.record("c"), outcomes.of("c"));
    producer.send(Clients.record("d"), outcomes.of("d"));
    producer.flush();
    return outcomes.await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rejectedBatchIsSplitAndNotOvertaken(boolean idempotence) throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = pairs(server, idempotence)) {
      server.maxBatchBytes = 3_000;

      assertEquals(List.of("a@0", "b@1", "c@2", "d@3"), sendLargeThenSmall(producer));
    }
  }

  @Test
  void overtakenBatchFailsInsteadOfBeingReordered() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = pairs(server, false)) {
      sendLargeThenSmall(producer);
      server.next(
          Api.PRODUCE,
          request -> {
            request.awaitMoreBytes();
            TOO_LARGE.on(request);
          });

      assertEquals(List.of("a!Server", "b!Server", "c@4", "d@5"), sendLargeThenSmall(producer));
    }
  }

  @Test
  void rejectedBatchIsNotRetriedIfALaterOneMayHaveBeenWritten() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = pairs(server, false)) {
      sendLargeThenSmall(producer);
      server.next(
          Api.PRODUCE,
          request -> {
            request.awaitMoreBytes();
            TOO_LARGE.on(request);
          },
          FakeServer.Request::drop);

      assertEquals(
          List.of("a!Server", "b!Server", "c!UnknownOutcome", "d!UnknownOutcome"),
          sendLargeThenSmall(producer));
    }
  }
}
