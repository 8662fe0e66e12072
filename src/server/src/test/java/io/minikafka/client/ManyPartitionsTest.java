package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TopicPartition;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.Entries;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Produce;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fetch sessions and combined produce requests against a real broker. */
@Timeout(120)
class ManyPartitionsTest {
  private static final int PARTITIONS = ProduceCombiner.WINDOW + 16;
  private static final int EACH = 40;
  private static final List<TopicPartition> ALL =
      IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("t", i)).toList();

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private ClientSettings client;
  private UUID topic;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory);
    topic = broker.createTopic("t", PARTITIONS, "max.message.bytes", "1024");
    client = ClientSettings.of(ServerAddress.parse(broker.address()));
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private long requests(String api, String version) {
    return broker
        .metrics()
        .find("minikafka.request")
        .tags("api", api, "version", version)
        .timers()
        .stream()
        .mapToLong(timer -> timer.count())
        .sum();
  }

  /** Batches exceed the topic's limit, so they are rejected and split. */
  private void produce(boolean idempotence, Runnable meanwhile) throws Exception {
    try (var producer =
        Producer.open(ProducerSettings.builder(client).idempotence(idempotence).build())) {
      List<CompletableFuture<Ack>> acks = new ArrayList<>();
      for (int i = 0; i < EACH * PARTITIONS; i++) {
        acks.add(producer.send(ProducerRecord.of("t", new byte[100]).inPartition(i % PARTITIONS)));
      }
      acks.getFirst().join();
      meanwhile.run();
      producer.flush();
      for (int i = 0; i < acks.size(); i++) {
        assertEquals(i / PARTITIONS, acks.get(i).resultNow().offset());
      }
    }
  }

  @Test
  void combinedBatchesAreSplitInOrderWithoutIdempotence() throws Exception {
    produce(false, () -> {});
    assertTrue(requests("produce", "3") > 0);
  }

  @Test
  void combinedBatchesAreWrittenOnceAcrossARestart() throws Exception {
    produce(true, broker::restart);
  }

  @Test
  void batchesOfOneRequestFailAloneAndTheirNumberIsLimited() {
    try (var runtime = ClientRuntime.real("test");
        var link = new Link(client, runtime)) {
      Connection connection = link.session().join().connection();
      var batches =
          IntStream.of(0, PARTITIONS, 0)
              .mapToObj(i ->
                  new Produce.RequestV2(0, new Produce.Request(topic, i, 0, 0, Entries.batch("x"))))
              .toList();
      var tooMany =
          new Produce.RequestV3(Collections.nCopies(Produce.MAX_BATCHES + 1, batches.getFirst()));
      var refused = connection.call(Produce.V3, tooMany, 60_000).answer();
      assertEquals(
          ErrorCode.INVALID_REQUEST,
          assertThrows(ServerException.class, () -> Failures.await(refused)).error());
      var results =
          connection
              .call(Produce.V3, new Produce.RequestV3(batches), 60_000)
              .answer()
              .join()
              .results();
      assertEquals(
          List.of(0, ErrorCode.UNKNOWN_TOPIC.code(), 0),
          results.stream().map(Produce.BatchResult::error).toList());
      assertEquals(1, results.getLast().response().baseOffset());
    }
  }

  @Test
  void anAppendThatRacesWithTheNextFetchAlwaysWakesIt() {
    broker.createTopic("race", 3, "flush.policy", "none");
    var settings =
        ConsumerSettings.builder(client).reset(ResetPolicy.EARLIEST).fetchMaxWaitMs(60_000);
    try (var producer = Producer.open(ProducerSettings.builder(client).build());
        var consumer = Consumer.open(settings.build())) {
      consumer.assign(IntStream.range(0, 3).mapToObj(i -> new TopicPartition("race", i)).toList());
      for (int i = 0; i < 600; i++) {
        var ack = producer.send(ProducerRecord.of("race", new byte[1]).inPartition(i % 3));
        assertEquals(1, consumer.poll(Duration.ofSeconds(50)).size());
        assertEquals(i / 3, ack.join().offset());
      }
    }
  }

  @Test
  void aConsumerMissesNothingAcrossSeeksPausesAndARestart() throws Exception {
    produce(true, () -> {});
    var settings =
        ConsumerSettings.builder(client)
            .reset(ResetPolicy.EARLIEST)
            .partitionMaxBytes(600)
            .fetchMaxBytes(2_000)
            .maxPollRecords(7);
    try (var consumer = Consumer.open(settings.build())) {
      consumer.assign(ALL);
      long[] next = new long[PARTITIONS];
      var random = new Random(19);
      for (int step = 0;
          step <= 200 || Arrays.stream(next).anyMatch(offset -> offset < EACH);
          step++) {
        TopicPartition one = ALL.get(random.nextInt(PARTITIONS));
        switch (step < 200 ? random.nextInt(12) : -1) {
          case 0 -> {
            next[one.partition()] = random.nextInt(EACH);
            consumer.seek(one, next[one.partition()]);
          }
          case 1, 2 -> consumer.pause(List.of(one));
          case 3, -1 -> consumer.resume(ALL);
          default -> {}
        }
        if (step == 100) {
          broker.restart();
        }
        for (ConsumerRecord record : consumer.poll(Duration.ofMillis(50))) {
          assertFalse(consumer.paused().contains(record.source()));
          assertEquals(next[record.partition()]++, record.offset());
        }
      }
    }
    assertTrue(requests("fetch", "2") > 0);
    assertEquals(0, requests("fetch", "1"));
  }
}
