package io.minikafka.frontend.kafka.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Share groups (KIP-932) with KafkaShareConsumer and the admin client. */
abstract class ShareScenarios extends Scenarios {
  private static final String EXPLICIT = "share.acknowledgement.mode=explicit";
  private static final String EARLIEST_FIRST = "share.auto.offset.reset=earliest";

  private final List<KafkaShareConsumer<String, String>> workers = new ArrayList<>();

  ShareScenarios(Target target) {
    super(target);
  }

  @AfterEach
  void closeWorkers() {
    workers.forEach(KafkaShareConsumer::close);
  }

  @Test
  void pollingAgainAcceptsTheRecords() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a", "b"));
    var worker = worker();
    assertEquals(List.of("a#1", "b#1"), names(take(worker, 2)));
    append(Batches.of("c"));
    assertEquals(List.of("c#1"), names(take(worker, 1)));
    // Closing releases what the last poll returned.
    worker.close();
    assertEquals(List.of("c#2"), names(take(worker(), 1)));
  }

  @Test
  void onlyReleasedRecordsReturn() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("released", "accepted", "rejected"));
    var worker = worker(EXPLICIT);
    var records = take(worker, 3);
    worker.acknowledge(records.get(0), RELEASE);
    worker.acknowledge(records.get(1), ACCEPT);
    worker.acknowledge(records.get(2), REJECT);
    commit(worker);
    eventually(1L, this::lag);
    var again = take(worker, 1);
    assertEquals(List.of("released#2"), names(again));
    worker.acknowledge(again.getFirst());
    commit(worker);
    eventually(0L, this::lag);
  }

  @Test
  void recordRunsOutOfAttempts() throws Exception {
    start(EARLIEST_FIRST, "share.delivery.count.limit=3");
    append(Batches.of("bad"));
    var worker = worker(EXPLICIT);
    for (int attempt = 1; attempt <= 3; attempt++) {
      var records = take(worker, 1);
      assertEquals(List.of("bad#" + attempt), names(records));
      worker.acknowledge(records.getFirst(), RELEASE);
    }
    commit(worker);
    append(Batches.of("good"));
    assertEquals(List.of("good#1"), names(take(worker, 1)));
  }

  @Test
  void failedRecordsAreCopiedToTheDeadLetterTopic() throws Exception {
    assertEquals(
        List.of(
            "k1=rejected " + letterHeaders(0, 1, "Offset rejected by client."),
            "k2=released " + letterHeaders(1, 2, "Offset delivery count exceeded the threshold.")),
        deadLetters(true));
  }

  @Test
  void deadLettersWithoutCopiesHaveOnlyHeaders() throws Exception {
    assertEquals(
        "null=null " + letterHeaders(0, 1, "Offset rejected by client."),
        deadLetters(false).getFirst());
  }

  private List<String> letterHeaders(int offset, int deliveries, String message) {
    return Stream.of(
            "topic=" + topic,
            "partition=0",
            "offset=" + offset,
            "group=" + group,
            "delivery.count=" + deliveries,
            "message=" + message)
        .map("__dlq.errors."::concat)
        .toList();
  }

  /** Rejects one compressed record, and releases another until it is out of attempts. */
  private List<String> deadLetters(boolean copy) throws Exception {
    String name = "dlq." + topic;
    admin
        .createTopics(
            List.of(
                new NewTopic(name, 1, (short) 1)
                    .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
        .all()
        .get();
    start(
        EARLIEST_FIRST,
        "share.delivery.count.limit=2",
        "errors.deadletterqueue.topic.name=" + name,
        "errors.deadletterqueue.copy.record.enable=" + copy);
    long now = System.currentTimeMillis();
    append(
        Batches.of(
            CompressionType.GZIP,
            new SimpleRecord(now, Batches.bytes("k1"), Batches.bytes("rejected")),
            new SimpleRecord(now, Batches.bytes("k2"), Batches.bytes("released"))));
    var worker = worker(EXPLICIT);
    var records = take(worker, 2);
    worker.acknowledge(records.get(0), REJECT);
    worker.acknowledge(records.get(1), RELEASE);
    worker.acknowledge(take(worker, 1).getFirst(), RELEASE);
    commit(worker);
    eventually(0L, this::lag);

    List<String> letters = new ArrayList<>();
    try (var reader =
        new KafkaConsumer<>(
            clientConfig("auto.offset.reset=earliest", "fetch.max.wait.ms=20"),
            new StringDeserializer(),
            new StringDeserializer())) {
      reader.assign(List.of(new TopicPartition(name, 0)));
      eventually(
          2,
          () -> {
            for (var letter : reader.poll(Duration.ofMillis(50))) {
              var headers =
                  Stream.of(letter.headers().toArray())
                      // minikafka adds these two to the headers of Kafka.
                      .filter(header -> !header.key().matches("__dlq.errors.(record.id|signature)"))
                      .map(header -> header.key() + "=" + new String(header.value(), UTF_8));
              letters.add(letter.key() + "=" + letter.value() + " " + headers.toList());
            }
            return letters.size();
          });
    }
    return letters.stream().sorted().toList();
  }

  @Test
  void expiredLockPassesTheRecordToAnotherWorker() throws Exception {
    start(EARLIEST_FIRST, "share.record.lock.duration.ms=1000");
    append(Batches.of("a"));
    var slow = worker();
    take(slow, 1);
    assertEquals(Optional.of(1000), slow.acquisitionLockTimeoutMs());
    // On a busy machine, the lock can expire more than once.
    assertLinesMatch(List.of("a#[2-5]"), names(take(worker(), 1)));
    assertInstanceOf(
        InvalidRecordStateException.class,
        slow.commitSync().values().iterator().next().orElseThrow());
  }

  @Test
  void renewedRecordStaysWithItsWorker() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a"));
    var worker = worker(EXPLICIT);
    for (var type : List.of(RENEW, RENEW, ACCEPT)) {
      var records = take(worker, 1);
      assertEquals(List.of("a#1"), names(records));
      worker.acknowledge(records.getFirst(), type);
    }
    commit(worker);
    eventually(0L, this::lag);
  }

  @Test
  void workersShareOneBatchInRecordLimitMode() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a", "b", "c", "d", "e", "f", "g"));
    String[] strict = {"max.poll.records=2", "share.acquire.mode=record_limit"};
    assertEquals(List.of("a#1", "b#1"), names(take(worker(strict), 2)));
    // The first worker's client may have fetched two more records in the background.
    List<String> second = names(take(worker(strict), 2));
    assertTrue(
        Set.of(List.of("c#1", "d#1"), List.of("e#1", "f#1")).contains(second), second::toString);
  }

  @Test
  void defaultModeAcquiresTheWholeBatch() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a", "b", "c"));
    append(Batches.of("d"));
    var worker = worker("max.poll.records=2");
    assertEquals(List.of("a#1", "b#1", "c#1"), names(take(worker, 1)));
    assertEquals(List.of("d#1"), names(take(worker, 1)));
  }

  @Test
  void recordsBeyondTheByteLimitKeepTheirAttempts() throws Exception {
    start(EARLIEST_FIRST);
    for (String value : List.of("a", "b", "c")) {
      append(Batches.of(value));
    }
    var worker = worker("fetch.max.bytes=1");
    for (String value : List.of("a", "b", "c")) {
      assertEquals(List.of(value + "#1"), names(take(worker, 1)));
    }
  }

  @Test
  void newGroupStartsAtTheEnd() throws Exception {
    start();
    append(Batches.of("old"));
    var worker = worker();
    // Records count as old until the worker's first fetch.
    eventually(
        Optional.of("new"),
        () -> {
          append(Batches.of("new"));
          var records = worker.poll(Duration.ofMillis(50)).records(partition);
          records.forEach(record -> assertEquals("new", record.value()));
          return records.stream().map(ConsumerRecord::value).findFirst();
        });
  }

  @Test
  void newGroupStartsAtAnAge() throws Exception {
    start("share.auto.offset.reset=by_duration:PT5M");
    append(Batches.of("old"));
    append(
        Batches.of(
            CompressionType.NONE,
            new SimpleRecord(System.currentTimeMillis(), Batches.bytes("new"))));
    assertEquals(List.of("new#1"), names(take(worker(), 1)));
  }

  @Test
  void readCommittedSkipsAbortedRecordsAndMarkers() throws Exception {
    start(EARLIEST_FIRST, "share.isolation.level=read_committed");
    var producer = producer("transactional.id=" + topic);
    producer.initTransactions();
    for (String value : List.of("first", "aborted", "last")) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, value)).get();
      if (value.equals("aborted")) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
    }
    var worker = worker();
    assertEquals(List.of("first#1", "last#1"), names(take(worker, 2)));
    eventually(
        0L,
        () -> {
          assertTrue(worker.poll(Duration.ofMillis(50)).isEmpty());
          return lag();
        });
  }

  @Test
  void compactedOffsetsAreSkipped() throws Exception {
    createTopic(1, "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0");
    configure(EARLIEST_FIRST);
    append(Batches.of(CompressionType.NONE, Batches.keyed("a", "gone")));
    append(Batches.of(CompressionType.LZ4, Batches.keyed("b", "kept"), Batches.keyed("a", "gone")));
    append(Batches.of(CompressionType.NONE, Batches.keyed("a", "new")));
    append(
        Batches.of(
            CompressionType.NONE,
            new SimpleRecord(Batches.T0 + 1000, Batches.bytes("c"), Batches.bytes("last"))));
    eventually("1:kept", () -> contents(fetch(0)).getFirst());
    // With slow appends, an earlier pass can have removed only the first record.
    eventually(false, () -> contents(fetch(0)).contains("2:gone"));
    var worker = worker();
    assertEquals(List.of("kept#1", "new#1", "last#1"), names(take(worker, 3)));
    commit(worker);
    eventually(0L, this::lag);
  }

  @Test
  void deletedRecordsAreNotDeliveredAgain() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a"));
    append(Batches.of("b"));
    var worker = worker(EXPLICIT);
    take(worker, 2).forEach(record -> worker.acknowledge(record, RELEASE));
    deleteRecords(1).get();
    commit(worker);
    assertEquals(List.of("b#2"), names(take(worker, 1)));
  }

  @Test
  void workerFollowsNewPartitionsAndARecreatedTopic() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a"));
    var worker = worker("metadata.max.age.ms=100", "allow.auto.create.topics=false");
    take(worker, 1);
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    awaitPartitions(2);
    producer().send(new ProducerRecord<>(topic, 1, null, "added")).get();
    assertEquals(List.of("added#1"), names(take(worker, 1)));
    worker.close();
    deleteTopic();
    createTopic(1);
    append(Batches.of("again"));
    assertEquals(List.of("again#1"), names(take(worker(), 1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"latest", "by_duration:PT5M"})
  void stoppedWorkerGetsEveryRecordOfAnAddedPartition(String reset) throws Exception {
    start("share.auto.offset.reset=" + reset);
    var first = worker();
    awaitFirstRecord(first);
    first.close();
    eventually(GroupState.EMPTY, () -> describe().groupState());
    List<String> sent = addPartitionWith100Records();
    // Kafka learns of the partition from the next heartbeat.
    assertEquals(differs(-1L, 100L), lag(new TopicPartition(topic, 1)));
    assertEquals(sent, takeFromAddedPartition(worker()));
  }

  @Test
  void runningWorkerGetsEveryRecordOfAnAddedPartition() throws Exception {
    start();
    var worker = worker("metadata.max.age.ms=100");
    awaitFirstRecord(worker);
    // It sends heartbeats, but does not poll until the records are written.
    assertEquals(addPartitionWith100Records(), takeFromAddedPartition(worker));
  }

  @Test
  void partitionThatAResetLeftOutStartsAtItsFirstRecord() throws Exception {
    start();
    List<String> sent = addPartitionWith100Records();
    admin.alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get();
    assertEquals(sent, takeFromAddedPartition(worker()));
  }

  private void awaitFirstRecord(KafkaShareConsumer<String, String> worker) throws Exception {
    var producer = producer();
    eventually(
        false,
        () -> {
          producer.send(new ProducerRecord<>(topic, "first")).get();
          return worker.poll(Duration.ofMillis(50)).isEmpty();
        });
    commit(worker);
  }

  /** Returns their names at the first delivery. Their timestamps are old. */
  private List<String> addPartitionWith100Records() throws Exception {
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    awaitPartitions(2);
    var producer = producer();
    var sent =
        IntStream.range(0, 100)
            .mapToObj(i -> producer.send(new ProducerRecord<>(topic, 1, Batches.T0, null, "" + i)))
            .toList();
    for (var result : sent) {
      result.get();
    }
    return IntStream.range(0, 100).mapToObj(i -> i + "#1").toList();
  }

  private List<String> takeFromAddedPartition(KafkaShareConsumer<String, String> worker)
      throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    eventually(
        100,
        () -> {
          records.addAll(worker.poll(Duration.ofMillis(50)).records(new TopicPartition(topic, 1)));
          return records.size();
        });
    return names(records);
  }

  @Test
  void adminClientManagesAnEmptyGroup() throws Exception {
    start(EARLIEST_FIRST);
    append(Batches.of("a", "b", "c"));
    var worker = worker("client.id=app");
    take(worker, 3);
    commit(worker);
    var member = describe().members().iterator().next();
    assertEquals(GroupState.STABLE, describe().groupState());
    assertEquals("app", member.clientId());
    assertEquals(Set.of(partition), member.assignment().topicPartitions());
    assertTrue(
        admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().stream()
            .anyMatch(listed -> listed.groupId().equals(group)));
    assertError(
        Errors.NON_EMPTY_GROUP, admin.alterShareGroupOffsets(group, Map.of(partition, 1L)).all());
    assertError(Errors.NON_EMPTY_GROUP, admin.deleteShareGroupOffsets(group, Set.of(topic)).all());
    assertError(Errors.NON_EMPTY_GROUP, admin.deleteShareGroups(List.of(group)).all());
    worker.close();
    eventually(GroupState.EMPTY, () -> describe().groupState());

    admin.alterShareGroupOffsets(group, Map.of(partition, 2L)).all().get();
    eventually(1L, this::lag);
    var next = worker();
    assertEquals(List.of("c#1"), names(take(next, 1)));
    next.close();
    eventually(GroupState.EMPTY, () -> describe().groupState());
    admin.deleteShareGroupOffsets(group, Set.of(topic)).all().get();
    eventually(-1L, this::lag);
    admin.deleteShareGroups(List.of(group)).all().get();
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.describeShareGroups(List.of(group)).all());
  }

  @Test
  void shareGroupsAndConsumerGroupsStayApart() throws Exception {
    start();
    admin.alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get();
    assertEquals(List.of(Errors.GROUP_ID_NOT_FOUND), commit(commitRequest(0)));
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.describeConsumerGroups(List.of(group)).all());

    String other = group + "-other";
    admin.alterConsumerGroupOffsets(other, Map.of(partition, new OffsetAndMetadata(0))).all().get();
    assertError(
        Errors.GROUP_ID_NOT_FOUND,
        admin.alterShareGroupOffsets(other, Map.of(partition, 0L)).all());
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.describeShareGroups(List.of(other)).all());
  }

  private void start(String... groupConfigs) throws Exception {
    createTopic(1);
    configure(groupConfigs);
  }

  private void configure(String... configs) throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    // Kafka assigns partitions at a later heartbeat than the first.
    String[] all =
        Stream.concat(Stream.of("share.heartbeat.interval.ms=100"), Stream.of(configs))
            .toArray(String[]::new);
    alterConfigs(resource, false, AlterConfigOp.OpType.SET, all).get();
    settles(
        "100",
        () ->
            admin
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get("share.heartbeat.interval.ms")
                .value());
  }

  private KafkaShareConsumer<String, String> worker(String... configs) {
    Map<String, Object> config = clientConfig(configs);
    config.put("group.id", group);
    config.put("fetch.max.wait.ms", "20");
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    workers.add(worker);
    worker.subscribe(List.of(topic));
    return worker;
  }

  /** Polls until there are at least this many records. */
  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> worker, int count) throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    eventually(
        true,
        () -> {
          worker.poll(Duration.ofMillis(50)).forEach(records::add);
          return records.size() >= count;
        });
    return records;
  }

  private static void commit(KafkaShareConsumer<String, String> worker) {
    worker.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
  }

  /** Each record as value#deliveryCount. */
  private static List<String> names(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(r -> r.value() + "#" + r.deliveryCount().orElseThrow()).toList();
  }

  private ShareGroupDescription describe() throws Exception {
    return admin.describeShareGroups(List.of(group)).all().get().get(group);
  }

  /** -1 without an offset. Kafka reports a start offset that may be out of date. */
  private long lag() throws Exception {
    return lag(partition);
  }

  private long lag(TopicPartition which) throws Exception {
    var offsets =
        admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec())).all().get();
    var info = offsets.get(group).get(which);
    return info == null ? -1 : info.lag().orElseThrow();
  }
}
