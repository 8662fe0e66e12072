package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Successive producers with bursts of many batch sizes. Each has new connections, so they reach the
 * caches of every event loop and the arenas of every thread in turn.
 *
 * @param largestBytes of a record
 */
record BurstClients(Workload load, Clients clients, int largestBytes) {
  static final String TOPIC = "bursts";
  static final String VERIFIED = "burst producers verified";

  /** So many follow each other at once; later ones only twice a minute. */
  static final int FIRST_PRODUCERS = 16;

  /** Each is in another of Netty's size classes. */
  private static final List<Integer> BATCH_KB = List.of(9, 11, 13, 15, 18, 22, 26);

  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int BURST_REQUESTS = 200;
  private static final int PRODUCE_VERSION = 9;
  private static final Duration READ_LIMIT = Duration.ofMinutes(1);

  void successiveProducers() throws Exception {
    Random random = new Random(1);
    long offset = 0;
    for (int i = 0; load.pause(i < FIRST_PRODUCERS ? 0 : 30_000); i++) {
      List<byte[]> sent = new ArrayList<>();
      pipelineBursts(random, sent);
      sendLarge(random, CODECS.get(i % CODECS.size()), i % 3 == 0, sent);
      verify(offset, sent);
      offset += sent.size();
      load.count("burst records verified", sent.size());
      load.count(VERIFIED, 1);
    }
  }

  private void pipelineBursts(Random random, List<byte[]> sent) throws Exception {
    var requests = new DataRequests(TOPIC, Uuid.ZERO_UUID);
    try (var wire = clients.broker().wire()) {
      for (int kb : BATCH_KB) {
        byte[] value = new byte[kb * 1_000];
        random.nextBytes(value);
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value));
        for (int i = 0; i < BURST_REQUESTS; i++) {
          wire.send(requests.produce(-1, batch), PRODUCE_VERSION);
          sent.add(value);
        }
        for (int i = 0; i < BURST_REQUESTS; i++) {
          assertEquals(Errors.NONE, DataRequests.error(wire.receive()));
        }
      }
    }
  }

  /** Sends two records that shrink to about half. */
  private void sendLarge(Random random, String codec, boolean withLargest, List<byte[]> sent)
      throws Exception {
    try (var producer =
        clients.producer(Map.of("compression.type", codec, "max.request.size", 2 * largestBytes))) {
      int smaller = random.nextInt(largestBytes / 100, largestBytes / 3);
      int larger = withLargest ? largestBytes : random.nextInt(largestBytes / 3, largestBytes);
      for (int bytes : List.of(smaller, larger)) {
        byte[] noise = new byte[bytes / 2];
        random.nextBytes(noise);
        byte[] value = Arrays.copyOf(noise, bytes);
        producer.send(new ProducerRecord<>(TOPIC, value)).get();
        sent.add(value);
      }
    }
  }

  private void verify(long firstOffset, List<byte[]> sent) {
    var partition = new TopicPartition(TOPIC, 0);
    try (var consumer = clients.consumer(Map.of())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, firstOffset);
      int read = 0;
      while (read < sent.size()) {
        var records = consumer.poll(READ_LIMIT);
        assertTrue(records.count() > 0, "no record at offset " + (firstOffset + read));
        for (var record : records) {
          assertEquals(firstOffset + read, record.offset());
          assertArrayEquals(sent.get(read++), record.value());
        }
      }
    }
  }
}
