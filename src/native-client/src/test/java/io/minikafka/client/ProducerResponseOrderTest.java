package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A batch that shares a request with a slow partition is acknowledged after later batches. */
@Timeout(120)
class ProducerResponseOrderTest {
  private final FakeServer server = new FakeServer().topic("t", 1);

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  @Test
  void aBatchWithoutAResponseIsRetriedAlthoughLaterOnesWereAcknowledged() throws Exception {
    var acks = produce(5, ProducerResponseOrderTest::acknowledgeDuplicate);
    assertEquals(
        List.of(0L, 1L, 2L, 3L, 4L), acks.stream().map(ack -> ack.join().offset()).toList());
  }

  @Test
  void laterBatchesDoNotPushItOutOfTheBrokersDuplicateWindow() throws Exception {
    produce(7, ProducerResponseOrderTest::acknowledgeDuplicate);
    assertEquals(List.of(0, 1, 2, 3, 4, 0, 5, 6), sequences());
  }

  @Test
  void aRetryIsNotRenumberedIfTheBrokerDoesNotRecognizeIt() throws Exception {
    var acks = produce(5, retry -> retry.refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE, "expected 5"));
    assertInstanceOf(UnknownOutcomeException.class, acks.getFirst().exceptionNow());
    assertEquals(List.of(0, 1, 2, 3, 4, 0), sequences());
  }

  /** The connection ends after the responses to the second to fifth batch. */
  private List<CompletableFuture<Ack>> produce(int batches, FakeServer.Behaviour onRetry)
      throws Exception {
    var queued = new CountDownLatch(1);
    server.next(
        Api.PRODUCE,
        first -> {
          queued.await();
          server.append(first);
        },
        server::answer,
        server::answer,
        server::answer,
        fifth -> {
          fifth.answer();
          fifth.connection().shutdownOutput();
        },
        onRetry);
    var settings = ProducerSettings.builder(server.client().build()).batchRecords(1).build();
    try (var producer = Producer.open(settings)) {
      List<CompletableFuture<Ack>> acks = new ArrayList<>();
      for (int i = 0; i < batches; i++) {
        acks.add(producer.send(ProducerRecord.of("t", new byte[1])));
      }
      queued.countDown();
      acks.forEach(ack -> ack.handle((_, _) -> true).join());
      return acks;
    }
  }

  private static void acknowledgeDuplicate(FakeServer.Request retry) throws IOException {
    retry.reply(new Produce.Response(0, 5, 0, 1_000, FakeLog.EPOCH, 2, true));
  }

  private List<Integer> sequences() {
    return server.received(Api.PRODUCE).stream()
        .map(request -> request.batches().getFirst().request().batch().buffer().slice())
        .map(batch -> batch.order(ByteOrder.LITTLE_ENDIAN).getInt(BatchMarker.BASE_SEQUENCE))
        .toList();
  }
}
