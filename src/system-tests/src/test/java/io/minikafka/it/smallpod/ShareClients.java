package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The share groups of {@link SmallPodIT}. Each method is the loop of one client. */
final class ShareClients {
  static final String JOBS_GROUP = "share-jobs";
  static final String WIDE_GROUP = "share-wide";
  static final String LARGE_GROUP = "share-large";
  static final List<String> GROUPS = List.of(JOBS_GROUP, WIDE_GROUP, LARGE_GROUP);

  private static final Duration POLL = Duration.ofMillis(200);

  private final Workload load;
  private final Clients clients;
  private final Set<Long> finishedJobs = ConcurrentHashMap.newKeySet();

  ShareClients(Workload load, Clients clients) {
    this.load = load;
    this.clients = clients;
  }

  /** Sends at most 10 numbered jobs a second. */
  void jobProducer() throws Exception {
    try (var producer = clients.producer(Map.of())) {
      for (long number = 0; load.pause(100); number++) {
        byte[] value = ByteBuffer.allocate(1_000).putLong(number).array();
        producer.send(new ProducerRecord<>("jobs", value)).get();
        load.count("jobs sent", 1);
      }
    }
  }

  /** Releases every tenth job once, and accepts the others. An accepted job must not return. */
  void jobWorker() throws Exception {
    try (var worker = member(JOBS_GROUP, "jobs", "explicit")) {
      while (load.pause(0)) {
        for (var record : worker.poll(POLL)) {
          long number = ByteBuffer.wrap(record.value()).getLong();
          if (number % 10 == 0 && record.deliveryCount().orElseThrow() == 1) {
            worker.acknowledge(record, AcknowledgeType.RELEASE);
          } else {
            assertTrue(finishedJobs.add(number), () -> "job " + number + " returned");
            worker.acknowledge(record, AcknowledgeType.ACCEPT);
            load.count("jobs finished", 1);
          }
        }
        worker.commitSync().values().forEach(error -> assertTrue(error.isEmpty(), error::toString));
      }
    }
  }

  void wideWorker() throws Exception {
    try (var worker = member(WIDE_GROUP, "wide", "implicit")) {
      while (load.pause(200)) {
        load.count("wide records read, share", worker.poll(POLL).count());
      }
    }
  }

  void largeWorker() throws Exception {
    try (var worker = member(LARGE_GROUP, "large", "implicit")) {
      while (load.pause(0)) {
        for (var record : worker.poll(POLL)) {
          assertEquals(Clients.LARGE_BYTES, record.value().length);
          load.count("large records read, share", 1);
        }
      }
    }
  }

  private KafkaShareConsumer<byte[], byte[]> member(String group, String topic, String mode) {
    var config = clients.config(Map.of("group.id", group, "share.acknowledgement.mode", mode));
    var member =
        new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    member.subscribe(List.of(topic));
    return member;
  }
}
