package io.minikafka.it.week;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;

/** Reads the topics from their start, and compares them with what the producers were told. */
final class LogAudit {
  private record Stored(TopicPartition partition, RecordId id) {}

  private record KeyInPartition(TopicPartition partition, int key) {}

  private final Deployment deployment;
  private final Access access;
  private final Resources resources;
  private final ClientHistory history;
  private final Report report;
  private final Set<RecordId> resent = new HashSet<>();

  LogAudit(
      Deployment deployment,
      Access access,
      Resources resources,
      ClientHistory history,
      Report report) {
    this.deployment = deployment;
    this.access = access;
    this.resources = resources;
    this.history = history;
    this.report = report;
  }

  /** The operator is about to append this topic's records after newer ones. */
  void expectResendOf(String topic) throws Exception {
    read("admin", List.of(topic)).forEach(record -> resent.add(record.id()));
  }

  void checkReadable(String user, String topic) throws Exception {
    try {
      assertFalse(read(user, List.of(topic)).isEmpty(), topic + " is empty");
    } catch (AuthorizationException e) {
      report.violation(user + " cannot read " + topic, e);
    }
  }

  void check() throws Exception {
    Set<RecordId> expected = history.stored();
    List<Stored> log = read("admin", Resources.TOPICS);
    Set<RecordId> present = log.stream().map(Stored::id).collect(toSet());
    report.expectNone(
        "acknowledged records are lost",
        expected.stream().filter(id -> !present.contains(id)).toList());
    checkTransactions(expected, present);
    checkKeys(log);
    present.forEach(history::addStored);
  }

  private void checkTransactions(Set<RecordId> expected, Set<RecordId> present) {
    report.expectNone(
        "aborted records are visible", present.stream().filter(RecordId::isAborted).toList());
    // A later transaction may have committed while the partitions were being read.
    int last =
        expected.stream()
            .filter(id -> id.topic().equals("debits"))
            .mapToInt(RecordId::round)
            .max()
            .orElse(-1);
    for (int round = 0; round <= last; round++) {
      List<RecordId> all = RecordId.ofRound(Client.TRANSFERS, round);
      List<RecordId> missing = all.stream().filter(id -> !present.contains(id)).toList();
      if (missing.size() < all.size()) {
        report.expectNone("a transaction lacks records", missing);
      }
    }
  }

  private void checkKeys(List<Stored> log) {
    Map<String, Client> producers =
        Resources.TOPICS.stream().collect(toMap(topic -> topic, Client::producerOf));
    Map<KeyInPartition, Integer> lastRounds = new HashMap<>();
    for (Stored record : log) {
      RecordId id = record.id();
      Client producer = producers.get(id.topic());
      if (!isInItsPartition(record, producer)) {
        report.violation(
            (resent.contains(id) ? "a resend" : producer) + " put a key into a wrong partition",
            record);
      }
      if (resent.contains(id)) {
        continue;
      }
      var key = new KeyInPartition(record.partition(), id.key());
      int last = lastRounds.getOrDefault(key, -1);
      lastRounds.put(key, id.round());
      // Only Java's producer is idempotent by default.
      if (id.round() < last || (id.round() == last && producer.library == Client.Library.JAVA)) {
        report.violation(
            "a key of " + id.topic() + " is repeated or out of order",
            record + " follows round " + last);
      }
    }
  }

  private boolean isInItsPartition(Stored record, Client producer) {
    String topic = record.id().topic();
    long hash = hash(producer, record.id().keyText().getBytes(UTF_8));
    return resources.partitionCounts(topic).stream()
        .anyMatch(
            count -> record.partition().equals(new TopicPartition(topic, (int) (hash % count))));
  }

  private static long hash(Client producer, byte[] key) {
    if (producer.library != Client.Library.LIBRDKAFKA) {
      return Utils.toPositive(Utils.murmur2(key));
    }
    CRC32 crc = new CRC32();
    crc.update(key);
    return crc.getValue();
  }

  /** Reads to the high watermarks, and so waits for the transactions that are open now. */
  private List<Stored> read(String user, List<String> topics) throws Exception {
    Map<String, Object> config = access.kafkaConfig(user);
    config.put("allow.auto.create.topics", false);
    config.put("max.poll.records", Integer.MAX_VALUE);
    List<Stored> log = new ArrayList<>();
    try (var uncommitted =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var consumer = Access.consumer(config)) {
      var ends = new HashMap<>(uncommitted.endOffsets(Access.partitions(uncommitted, topics)));
      consumer.assign(ends.keySet());
      boolean complete =
          deployment.eventually(() -> {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
              log.add(
                  new Stored(
                      new TopicPartition(record.topic(), record.partition()),
                      RecordId.parse(record.value())));
            }
            ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
            return ends.isEmpty();
          });
      assertTrue(complete, () -> "cannot read up to " + ends);
    }
    return log;
  }
}
