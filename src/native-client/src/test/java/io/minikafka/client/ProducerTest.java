package io.minikafka.client;

import static io.minikafka.client.Clients.bytes;
import static io.minikafka.client.Clients.producer;
import static io.minikafka.client.Clients.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ProducerTest {
  private static MinikafkaException failure(CompletableFuture<Ack> future) {
    CompletionException thrown = assertThrows(CompletionException.class, future::join);
    return assertInstanceOf(MinikafkaException.class, thrown.getCause());
  }

  @Test
  void aRecordIsAcknowledgedWithItsReceipt() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server)) {
      producer.send(record("before")).join();

      Ack ack = producer.send(record("x").at(5)).join();

      assertEquals(new Ack(new TopicPartition("t", 0), 1, 5, 1_001, Durability.FLUSHED, 2), ack);
    }
  }

  @Test
  void theConfiguredDurabilityIsSentToTheServer() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.durability(Durability.FLUSHED))) {

      producer.send(record("x")).join();

      FakeServer.Request request = server.received(Api.PRODUCE).getFirst();
      assertEquals(2, request.batches().getFirst().request().durability());
    }
  }

  @Test
  void anUnknownTopicFailsTheRecord() throws Exception {
    try (FakeServer server = new FakeServer();
        Producer producer = producer(server)) {

      CompletableFuture<Ack> future = producer.send(record("x"));

      ServerException e = assertInstanceOf(ServerException.class, failure(future));
      assertEquals(ErrorCode.UNKNOWN_TOPIC, e.error());
      assertEquals("UNKNOWN_TOPIC: there is no topic 't'", e.getMessage());
    }
  }

  @Test
  void aTopicDeletedAndCreatedAgainIsFoundAgain() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server)) {
      producer.send(record("old")).join();
      server.topic("t", 1);
      server.logs.keySet().removeIf(id -> !id.equals(server.key("t", 0)));
      MinikafkaException refused = failure(producer.send(record("lost")));

      Ack ack = producer.send(record("new")).join();

      assertEquals(0, ack.offset());
      assertInstanceOf(ServerException.class, refused);
    }
  }

  @Test
  void aPayloadAboveTheFormatsLimitIsRefusedAtOnce() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server)) {
      ProducerRecord giant = ProducerRecord.of("t", new byte[16 << 20]);

      Exception e = assertThrows(IllegalArgumentException.class, () -> producer.send(giant));

      assertEquals("record has 16777228 payload bytes; the limit is 16777216", e.getMessage());
    }
  }

  @Test
  void anUnreachableServerIsNamedAfterTheOutageTimeout() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    ClientSettings client = server.client().outageMs(0).build();
    try (Producer producer = Producer.open(ProducerSettings.builder(client).build())) {

      CompletableFuture<Ack> future = producer.send(record("x"));

      MinikafkaException e = assertInstanceOf(ConnectionException.class, failure(future));
      assertTrue(
          String.valueOf(e.getMessage()).startsWith("cannot connect to 127.0.0.1:"),
          e.getMessage());
    }
  }

  @Test
  void flushReturnsWhenAllEarlierSendsHaveCompleted() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.lingerMs(60_000))) {
      CompletableFuture<Ack> first = producer.send(record("a"));
      CompletableFuture<Ack> second = producer.send(record("b"));
      assertFalse(first.isDone());

      producer.flush();

      assertTrue(first.isDone() && second.isDone());
    }
  }

  @Test
  void closeSendsBufferedRecords() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1)) {
      CompletableFuture<Ack> future;
      try (Producer producer = producer(server, s -> s.lingerMs(60_000))) {
        future = producer.send(record("a"));
      }

      assertEquals(0, future.getNow(null).offset());
    }
  }

  /**
   * Makes the caller's thread send later batches. Batches that wait for the producer id are sent by
   * the connection's thread, which may then also report their failure, after close has returned.
   */
  private static void awaitProducerId(FakeServer server, Producer producer) {
    server.topic("other", 1);
    producer.send(ProducerRecord.of("other", bytes("v"))).join();
  }

  @Test
  void closeFailsPendingRecordsInOrderAtItsTimeout() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1)) {
      Producer producer = producer(server, s -> s.batchRecords(1).maxInFlight(2));
      awaitProducerId(server, producer);
      server.next(Api.PRODUCE, request -> {}, request -> {});
      Outcomes outcomes = new Outcomes(3);
      producer.send(record("a"), outcomes.of("a"));
      producer.send(record("b"), outcomes.of("b"));
      producer.send(record("c"), outcomes.of("c"));
      server.awaitReceived(Api.PRODUCE, 3);

      producer.close(Duration.ZERO);

      assertEquals(List.of("a!UnknownOutcome", "b!UnknownOutcome", "c!NotSent"), outcomes.soFar());
    }
  }

  @Test
  void closeFailsQueuedRequestsAsNotSent() throws Exception {
    CountDownLatch over = new CountDownLatch(1);
    try (FakeServer server = new FakeServer().topic("t", 2)) {
      Producer producer = producer(server);
      awaitProducerId(server, producer);
      server.next(Api.PRODUCE, request -> over.await());
      CompletableFuture<Ack> sent = producer.send(record("a"));
      server.awaitReceived(Api.PRODUCE, 2);
      // More than the sockets hold, so that what follows waits in the client.
      CompletableFuture<Ack> half = producer.send(record("x".repeat(15 << 20)));
      CompletableFuture<Ack> unsent =
          producer.send(ProducerRecord.of("t", bytes("b")).inPartition(1));

      producer.close(Duration.ZERO);

      assertInstanceOf(UnknownOutcomeException.class, sent.exceptionNow());
      // How far the writer came with it is left open.
      assertTrue(half.isCompletedExceptionally());
      assertInstanceOf(NotSentException.class, unsent.exceptionNow());
      over.countDown();
    }
  }

  @Test
  void closeMayWaitForEver() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1)) {
      Producer producer = producer(server, s -> s.lingerMs(600_000));
      CompletableFuture<Ack> sent = producer.send(record("a"));

      producer.close(Duration.ofMillis(Long.MAX_VALUE));

      assertEquals(0, sent.resultNow().offset());
    }
  }

  @Test
  void aClosedProducerRefusesRecords() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1)) {
      Producer producer = producer(server);
      producer.close();

      assertThrows(IllegalStateException.class, () -> producer.send(record("x")));

      producer.close();
    }
  }

  @Test
  void aCallbackThatThrowsDoesNotAffectOtherCallbacks() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.lingerMs(60_000))) {
      Outcomes outcomes = new Outcomes(1);
      producer.send(
          record("a"),
          new SendCallback() {
            @Override
            public void acknowledged(Ack ack) {
              throw new IllegalStateException("on purpose");
            }

            @Override
            public void failed(MinikafkaException failure) {}
          });
      producer.send(record("b"), outcomes.of("b"));

      producer.flush();

      assertEquals(List.of("b@1"), outcomes.soFar());
    }
  }
}
