package io.minikafka.client;

import static io.minikafka.client.Clients.producer;
import static io.minikafka.client.Clients.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.ProducerSettings.WhenFull;
import io.minikafka.protocol.Api;
import io.minikafka.record.Entry;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ProducerMemoryTest {
  private static final int RECORD_BYTES = Entry.PLAIN_OVERHEAD_BYTES + 10;
  private static final String TEN_BYTES = "0123456789";

  private static Throwable failure(CompletableFuture<Ack> future) {
    return future.handle((ack, thrown) -> thrown).join();
  }

  @Test
  void aFullBufferFailsTheRecordAtOnceIfSoConfigured() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer =
            producer(
                server, s -> s.whenFull(WhenFull.FAIL).maxBufferedBytes(2 * RECORD_BYTES + 5))) {
      server.next(
          Api.PRODUCE,
          request -> {
            released.await();
            request.answer();
          });
      producer.send(record(TEN_BYTES));
      CompletableFuture<Ack> second = producer.send(record(TEN_BYTES));

      CompletableFuture<Ack> third = producer.send(record(TEN_BYTES));

      assertInstanceOf(BufferFullException.class, failure(third));
      assertEquals(
          "76 bytes are buffered or in flight; maxBufferedBytes is 81",
          failure(third).getMessage());
      released.countDown();
      second.join();
      producer.flush();
      assertEquals(2, producer.send(record(TEN_BYTES)).join().offset());
    }
  }

  @Test
  void aFullBufferBlocksTheSenderUntilMemoryIsFree() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.maxBufferedBytes(RECORD_BYTES))) {
      server.next(
          Api.PRODUCE,
          request -> {
            released.await();
            request.answer();
          });
      producer.send(record(TEN_BYTES));
      CompletableFuture<Ack> second = new CompletableFuture<>();
      Thread sender =
          Thread.ofPlatform()
              .start(() -> producer.send(record(TEN_BYTES)).thenAccept(second::complete));
      while (sender.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      assertFalse(second.isDone());

      released.countDown();

      assertEquals(1, second.join().offset());
      sender.join();
    }
  }

  @Test
  void aSenderBlocksNoLongerThanConfigured() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer =
            producer(server, s -> s.maxBufferedBytes(RECORD_BYTES).maxBlockMs(500))) {
      awaitMetadata(producer);
      server.next(Api.PRODUCE, request -> {});
      producer.send(record(TEN_BYTES));

      CompletableFuture<Ack> second = producer.send(record(TEN_BYTES));

      assertInstanceOf(BufferFullException.class, failure(second));
      assertTrue(
          String.valueOf(failure(second).getMessage())
              .endsWith("maxBufferedBytes is 38, and none became free within 500 ms"),
          failure(second).getMessage());
      producer.close(java.time.Duration.ZERO);
    }
  }

  private static void awaitMetadata(Producer producer) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        producer.partitionCount("t");
        return;
      } catch (NotSentException _) {
        // maxBlockMs also limits the lookup, which a busy machine may exceed.
      }
    }
  }

  @Test
  void anInterruptedSenderFailsItsRecordAndStaysInterrupted() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.maxBufferedBytes(RECORD_BYTES))) {
      server.next(Api.PRODUCE, request -> {});
      producer.send(record(TEN_BYTES));
      Thread.currentThread().interrupt();

      CompletableFuture<Ack> second = producer.send(record(TEN_BYTES));

      assertTrue(Thread.interrupted());
      assertInstanceOf(NotSentException.class, failure(second));
      producer.close(java.time.Duration.ZERO);
    }
  }

  @Test
  void aSendFromACallbackFailsInsteadOfBlocking() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1).topic("new", 1);
        Producer producer =
            producer(server, s -> s.maxBufferedBytes(RECORD_BYTES).maxBlockMs(3_600_000))) {
      CompletableFuture<Ack> first = new CompletableFuture<>();
      CompletableFuture<Throwable> noRoom =
          first.thenApply(ack -> producer.send(record(TEN_BYTES)).exceptionNow());
      CompletableFuture<Throwable> noNews =
          first.thenApply(
              ack -> producer.send(ProducerRecord.of("new", new byte[1])).exceptionNow());
      CompletableFuture<?> flushed =
          first.thenRun(() -> assertThrows(IllegalStateException.class, producer::flush));

      producer.send(
          record(TEN_BYTES),
          new SendCallback() {
            @Override
            public void acknowledged(Ack ack) {
              first.complete(ack);
            }

            @Override
            public void failed(MinikafkaException failure) {}
          });

      assertInstanceOf(BufferFullException.class, noRoom.join());
      assertEquals(
          "38 bytes are buffered or in flight; maxBufferedBytes is 38, and a callback cannot wait for buffer space",
          noRoom.join().getMessage());
      // The news may have come meanwhile, if this thread was the one that told; then there is no
      // room.
      assertInstanceOf(MinikafkaException.class, noNews.join());
      flushed.join();
    }
  }

  @Test
  void aRecordLargerThanTheBufferIsRefusedWithTheLimit() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.maxBufferedBytes(30))) {

      CompletableFuture<Ack> future = producer.send(record(TEN_BYTES));

      assertEquals(
          "a record of 38 bytes is too large; maxBufferedBytes is 30",
          failure(future).getMessage());
    }
  }

  @Test
  void aFullBufferEndsTheLinger() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer =
            producer(server, s -> s.lingerMs(600_000).maxBufferedBytes(RECORD_BYTES))) {
      CompletableFuture<Ack> first = producer.send(record(TEN_BYTES));

      CompletableFuture<Ack> second = producer.send(record(TEN_BYTES));
      producer.flush();

      assertEquals(List.of(0L, 1L), List.of(first.join().offset(), second.join().offset()));
    }
  }

  @Test
  void aFullBufferEndsTheLingerOfAQueuedBatch() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer =
            producer(
                server,
                s -> s.lingerMs(3_600_000).batchRecords(2).maxBufferedBytes(4 * RECORD_BYTES))) {
      server.next(
          Api.PRODUCE,
          request -> {
            released.await();
            request.answer();
          });
      producer.send(record(TEN_BYTES));
      producer.send(record(TEN_BYTES));
      server.awaitReceived(Api.PRODUCE, 1);
      CompletableFuture<Ack> lingering = producer.send(record(TEN_BYTES));
      CompletableFuture<Ack> large = new CompletableFuture<>();
      Thread sender =
          Thread.ofPlatform()
              .daemon()
              .start(() ->
                  producer
                      .send(record("x".repeat(4 * RECORD_BYTES - Entry.PLAIN_OVERHEAD_BYTES)))
                      .thenAccept(large::complete));
      while (sender.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }

      released.countDown();

      assertEquals(2, lingering.join().offset());
      sender.join();
      producer.flush();
      assertEquals(3, large.join().offset());
    }
  }

  /** Thousands of them wait when the broker falls behind. */
  @Test
  void aSingleRecordBatchAllocatesNoSpareCapacity() throws Exception {
    int records = 5_000;
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.batchRecords(1))) {
      producer.partitionCount("t");
      server.next(Api.PRODUCE, request -> {});
      ProducerRecord record = record(TEN_BYTES);
      SendCallback nobody =
          new SendCallback() {
            @Override
            public void acknowledged(Ack ack) {}

            @Override
            public void failed(MinikafkaException failure) {}
          };
      long before = allocatedBytes();

      for (int i = 0; i < records; i++) {
        producer.send(record, nobody);
      }

      long each = (allocatedBytes() - before) / records;
      assertTrue(each < 1_000, () -> each + " bytes for a record of " + RECORD_BYTES);
      producer.close(java.time.Duration.ZERO);
    }
  }

  private static long allocatedBytes() {
    return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getCurrentThreadAllocatedBytes();
  }

  @Test
  void aSendThatThrowsReleasesItsMemory() throws Exception {
    AtomicBoolean broken = new AtomicBoolean(true);
    InstantSource clock =
        () -> {
          if (broken.getAndSet(false)) {
            throw new OutOfMemoryError("on purpose");
          }
          return Instant.EPOCH;
        };
    ClientRuntime real = ClientRuntime.real("producer-memory-test");
    ClientRuntime runtime = new ClientRuntime(real.timers(), clock, real.threads(), real.onClose());
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer =
            new Producer(
                ProducerSettings.builder(server.client().build())
                    .maxBufferedBytes(RECORD_BYTES)
                    .whenFull(WhenFull.FAIL)
                    .build(),
                runtime)) {
      assertThrows(OutOfMemoryError.class, () -> producer.send(record(TEN_BYTES)));

      assertEquals(0, producer.send(record(TEN_BYTES)).join().offset());
    }
  }

  @Test
  void bufferMemoryIsReleasedAfterSuccessAndFailure() throws Exception {
    int bound = 3 * RECORD_BYTES;
    try (FakeServer server = new FakeServer().topic("t", 1);
        Producer producer = producer(server, s -> s.maxBufferedBytes(bound).maxBlockMs(20_000))) {
      for (int round = 0; round < 20; round++) {
        if (round % 3 == 1) {
          server.next(Api.PRODUCE, FakeServer.Request::drop);
        }
        for (int i = 0; i < 3; i++) {
          producer.send(record(TEN_BYTES));
        }
        producer.flush();
      }

      CompletableFuture<Ack> whole = producer.send(record("x".repeat(bound - 28)));

      assertFalse(whole.isCompletedExceptionally());
      whole.join();
    }
  }
}
