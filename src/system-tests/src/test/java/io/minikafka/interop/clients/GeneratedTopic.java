package io.minikafka.interop.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cli.importer.ShareWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A random topic on Kafka with one group, and the check that its applications miss nothing on a
 * copy. It uses only Kafka's public clients, and none of the import's code.
 */
final class GeneratedTopic {
  /** The last record of each partition has this key, so that a worker knows when it has all. */
  private static final byte[] LAST = "last".getBytes(UTF_8);

  enum GroupKind {
    CLASSIC,
    CONSUMER,
    /** Commits without joining. */
    STANDALONE,
    SHARE
  }

  final String name;

  /** Kafka has not applied the topic's retention yet, but the target will. */
  final boolean expires;

  private final Random random;
  private final GroupKind kind;
  private final String group;
  private final Map<String, String> config = new TreeMap<>();
  private final boolean compacts;
  private int partitions;

  GeneratedTopic(String name, long seed, GroupKind kind) {
    this.name = name;
    this.random = new Random(seed);
    this.kind = kind;
    this.group = name + "-group";
    partitions = 1 + random.nextInt(3);
    String policy = pick("delete", "delete", "compact", "compact,delete");
    compacts = policy.contains("compact");
    config.put("cleanup.policy", policy);
    config.put("segment.bytes", pick("1048576", "1048576", "1073741824"));
    config.put("retention.bytes", pick("-1", "0", "100000", "1048576"));
    config.put("retention.ms", pick("-1", "604800000", "604800000", "604800000", "1"));
    config.put("message.timestamp.type", pick("CreateTime", "LogAppendTime"));
    if (compacts && random.nextBoolean()) {
      config.put("max.compaction.lag.ms", "100");
    }
    expires = policy.contains("delete") && config.get("retention.ms").equals("1");
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private List<TopicPartition> partitions() {
    return IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(name, i)).toList();
  }

  void create(Admin admin, String kafka) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config)))
        .all()
        .get();
    write(kafka, false);
    startGroup(admin, kafka);
    if (random.nextInt(3) == 0) {
      admin.createPartitions(Map.of(name, NewPartitions.increaseTo(++partitions))).all().get();
    }
    write(kafka, random.nextBoolean());
    write(kafka, random.nextBoolean());
    if (config.get("cleanup.policy").contains("delete") && random.nextInt(3) == 0) {
      var before = RecordsToDelete.beforeOffset(1 + random.nextInt(5));
      admin.deleteRecords(Map.of(partitions().getFirst(), before)).all().get();
    }
    try (var producer = ImportIT.producer(kafka, Map.of())) {
      for (int partition = 0; partition < partitions; partition++) {
        producer.send(new ProducerRecord<>(name, partition, LAST, LAST)).get();
      }
    }
  }

  private void write(String kafka, boolean transactional) throws Exception {
    awaitLeaders(kafka, partitions());
    int valueBytes = Integer.parseInt(pick("1", "100", "20000"));
    int count = 10 * partitions + random.nextInt(valueBytes > 100 ? 200 : 1500);
    int keys = Integer.parseInt(pick("50", "100000"));
    Map<String, Object> settings = new HashMap<>();
    settings.put("batch.size", pick("0", "2000", "500000"));
    settings.put("compression.type", pick("none", "none", "gzip", "snappy", "lz4", "zstd"));
    if (transactional) {
      settings.put("transactional.id", name);
    }
    try (var producer = ImportIT.producer(kafka, settings)) {
      if (transactional) {
        producer.initTransactions();
      }
      for (int round = 0; round < 3; round++) {
        if (transactional) {
          producer.beginTransaction();
        }
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < count / 3; i++) {
          byte[] key = ("k" + random.nextInt(keys)).getBytes(UTF_8);
          byte[] value = new byte[valueBytes];
          random.nextBytes(value);
          var record =
              new ProducerRecord<>(
                  name, i % partitions, key, random.nextInt(9) == 0 ? null : value);
          record.headers().add("round", new byte[round]);
          sent.add(producer.send(record));
        }
        producer.flush();
        for (Future<?> one : sent) {
          one.get();
        }
        if (transactional && random.nextBoolean()) {
          producer.abortTransaction();
        } else if (transactional) {
          producer.commitTransaction();
        }
      }
    }
  }

  /** An idempotent producer can stall if a new partition refuses only its first batch. */
  static void awaitLeaders(String kafka, List<TopicPartition> partitions) {
    try (var consumer = consumer(kafka, "allow.auto.create.topics", "false")) {
      consumer.endOffsets(partitions);
    }
  }

  private void startGroup(Admin admin, String kafka) throws Exception {
    int progress = 1 + random.nextInt(3);
    if (kind == GroupKind.SHARE) {
      configureGroup(admin, group, "share.auto.offset.reset", "earliest");
      configureGroup(admin, group, "share.isolation.level", "read_committed");
      ShareWorker.accept(kafka, group, name, accepted -> accepted.size() == progress);
      return;
    }
    String protocol = kind == GroupKind.CONSUMER ? "consumer" : "classic";
    try (var consumer = consumer(kafka, "group.id", group, "group.protocol", protocol)) {
      if (kind != GroupKind.STANDALONE) {
        consumer.subscribe(List.of(name));
        while (consumer.assignment().size() < partitions) {
          consumer.poll(Duration.ofMillis(20));
        }
      }
      Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
      partitions().forEach(partition -> commits.put(partition, new OffsetAndMetadata(progress)));
      consumer.commitSync(commits);
    }
  }

  static void configureGroup(Admin admin, String group, String name, String value)
      throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  private static KafkaConsumer<byte[], byte[]> consumer(String server, String... pairs) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", server);
    settings.put("isolation.level", "read_committed");
    settings.put("enable.auto.commit", false);
    settings.put("fetch.max.wait.ms", 10);
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Returns how many of Kafka's records the target has. */
  int assertNothingIsMissing(String kafka, String target) {
    Set<String> delivered = kind == GroupKind.SHARE ? drain(target) : Set.of();
    Set<String> waiting = kind == GroupKind.SHARE ? drain(kafka) : Set.of();
    int equal = 0;
    try (var originals = consumer(kafka, "group.id", group);
        var copies = consumer(target, "group.id", group)) {
      if (kind != GroupKind.SHARE) {
        Set<TopicPartition> all = Set.copyOf(partitions());
        assertNotNull(originals.committed(all).get(partitions().getFirst()));
        assertEquals(originals.committed(all), copies.committed(all), toString());
      }
      for (TopicPartition partition : partitions()) {
        Map<Long, String> copied = new HashMap<>();
        Map<String, Long> newest = new HashMap<>();
        for (var record : read(copies, partition)) {
          copied.put(record.offset(), content(record));
          newest.put(new String(record.key(), UTF_8), record.offset());
        }
        for (var record : read(originals, partition)) {
          String where = position(record) + " of " + this;
          if (copied.containsKey(record.offset())) {
            equal++;
            assertEquals(content(record), copied.get(record.offset()), where);
            assertTrue(
                !waiting.contains(position(record)) || delivered.contains(position(record)),
                "the workers do not receive " + where);
          } else {
            long replacement = newest.getOrDefault(new String(record.key(), UTF_8), -1L);
            assertTrue(compacts && replacement > record.offset(), "the target lacks " + where);
          }
        }
      }
    }
    return equal;
  }

  private Set<String> drain(String server) {
    Set<String> positions = new TreeSet<>();
    Set<Integer> finished = new TreeSet<>();
    ShareWorker.accept(
        server,
        group,
        name,
        accepted -> {
          var record = accepted.getLast();
          positions.add(position(record));
          if (Arrays.equals(LAST, record.key())) {
            finished.add(record.partition());
          }
          return finished.size() == partitions;
        });
    return positions;
  }

  private static List<ConsumerRecord<byte[], byte[]>> read(
      KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    long end = consumer.endOffsets(List.of(partition)).get(partition);
    while (consumer.position(partition) < end) {
      consumer.poll(Duration.ofMillis(20)).forEach(records::add);
    }
    return records;
  }

  private static String position(ConsumerRecord<?, ?> record) {
    return record.partition() + "@" + record.offset();
  }

  private static String content(ConsumerRecord<byte[], byte[]> record) {
    return "%s %d %s %d %s"
        .formatted(
            record.timestampType(),
            record.timestamp(),
            new String(record.key(), UTF_8),
            Arrays.hashCode(record.value()),
            record.headers());
  }

  @Override
  public String toString() {
    return name + " " + kind + " " + config;
  }
}
