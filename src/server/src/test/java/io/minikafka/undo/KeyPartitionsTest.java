package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static io.minikafka.undo.RefusedException.orThrow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.caller.Caller;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Keys stay in their partitions through a deletion, a restore and a resend. */
class KeyPartitionsTest extends UndoRig {
  private static final List<String> KEYS = IntStream.range(0, 60).mapToObj(i -> "key" + i).toList();

  @Test
  void anAutoCreatedTopicHasItsEarlierPartitionsAndAResendKeepsThem() throws Exception {
    ToIntFunction<String> custom = key -> KEYS.indexOf(key) / 10;
    broker.createTopic("t", 6);
    send(custom);
    delete("t");
    broker.restart();
    awaitOwner();
    assertEquals(6, autoCreate());
    send(custom);
    assertLinesMatch(List.of(".* rewind its consumers .*", ">> 3 >>"), restore(UNDELETE).notes());
    resend();
    assertEachKeyInOnePartition(2);
  }

  @Test
  void aResendFromFewerPartitionsUsesTheHashOfTheTopicsProducers() throws Exception {
    broker.createTopic("t", 6);
    send(key -> {
      var crc = new CRC32();
      crc.update(key.getBytes(UTF_8));
      return (int) (crc.getValue() % 6);
    });
    delete("t");
    broker.createTopic("t", 1);
    send(_ -> 0);
    List<String> notes = restore(UNDELETE).notes();
    resend();
    assertEachKeyInOnePartition(2);
    assertTrue(notes.toString().contains("from 1 to 6"), notes::toString);
  }

  @Test
  @Slow
  void theCountOfAnEmptyOrExpiredTopicIsNotReused() throws Exception {
    broker.createTopic("t", 6);
    delete("t");
    assertEquals(1, autoCreate());
    delete("t");
    broker.createTopic("t", 6);
    send(_ -> 0);
    delete("t");
    broker.moveClock(Duration.ofDays(8).toMillis());
    assertEquals(1, autoCreate());
  }

  @Test
  @Interop
  void aRunningLibrdkafkaProducerKeepsItsPartitions() throws Exception {
    broker.createTopic("t", 6);
    Process python = python("keyed_producer.py");
    send(python);
    delete("t");
    autoCreate();
    send(python);
    restore(UNDELETE);
    resend();
    send(python);
    assertEachKeyInOnePartition(3);
  }

  private int autoCreate() {
    try (var fresh = broker.producer()) {
      return fresh.partitionsFor("t").size();
    }
  }

  private static void send(Process python) throws IOException {
    python.outputWriter().append(String.join(" ", KEYS)).append('\n').flush();
    assertEquals("0 failed", python.inputReader().readLine());
  }

  private void send(ToIntFunction<String> partitioner) {
    try (var fresh = broker.producer()) {
      for (String key : KEYS) {
        var _ =
            fresh.send(
                new ProducerRecord<>(
                    "t", partitioner.applyAsInt(key), key.getBytes(UTF_8), new byte[1]));
      }
    }
  }

  private void resend() throws Exception {
    var to = Destinations.byKey(broker.controls().security(), "t");
    for (var record : records("t-replaced", KEYS.size())) {
      var from = new Location(record.topic(), record.partition(), record.offset());
      orThrow(broker.controls().records().resend(Caller.BROKER, from, to).join());
    }
  }

  private void assertEachKeyInOnePartition(int rounds) throws Exception {
    assertEquals(
        KEYS.size(),
        records("t", rounds * KEYS.size()).stream()
            .map(record -> new String(record.key(), UTF_8) + " in " + record.partition())
            .distinct()
            .count());
  }

  private List<ConsumerRecord<byte[], byte[]>> records(String topic, int count) throws Exception {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer =
        broker.consumer("auto.offset.reset", "earliest", "fetch.max.wait.ms", "20")) {
      consumer.assign(
          IntStream.range(0, entry(topic).partitions())
              .mapToObj(i -> new TopicPartition(topic, i))
              .toList());
      await(() -> {
        consumer.poll(POLL).forEach(records::add);
        return records.size() >= count;
      });
    }
    return records;
  }
}
