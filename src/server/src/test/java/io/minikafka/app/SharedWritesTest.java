package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.cluster.LedgerReplica;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.cluster.ledger.StorageProfile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.grpc.convert.SearchRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Extended;
import io.minikafka.topic.TopicPrecondition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** On storage that limits its writes, a request for many items takes only a few of them. */
@Timeout(120)
@Extended
class SharedWritesTest {
  private static final int ITEMS = 100;

  /** Leaves a margin for background work, and for items that miss a write on a busy machine. */
  private static final int FEW_FSYNCS = 25;

  private static final MemoryStorage.Client STORAGE =
      new MemoryStorage().new Client() {
        @Override
        public StorageProfile profile() {
          return new StorageProfile(4 << 20, 0, 100_000);
        }
      };

  private static NodeThreads threads;
  private static Replica replica;
  private static FsyncCountingDisk disk;
  private static EmbeddedBroker broker;
  private static Admin admin;

  private final List<String> excessive = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    threads = new NodeThreads(1, 1, UnaryOperator.identity());
    replica =
        LedgerReplica.open(
            new ReplicaSettings(data, 64 << 20, 32 << 20, 64 << 20, 600_000, 600_000, 16 << 20),
            new Replica.Dependencies(
                STORAGE,
                STORAGE,
                new LocalDisk(),
                InstantSource.system(),
                threads.timers(),
                threads.worker(),
                _ -> {}));
    disk = new FsyncCountingDisk(replica.takeOver());
    broker = EmbeddedBroker.lead(data, disk, new MemoryBucket()::newClient);
    admin = broker.admin();
  }

  @AfterEach
  void checkFsyncs() {
    STORAGE.releaseAppends();
    assertEquals(List.of(), excessive);
  }

  @AfterAll
  static void stop() throws IOException {
    admin.close();
    broker.close();
    replica.close();
    threads.close();
  }

  @Test
  void manyTopicsAreCreatedChangedWrittenAndDeleted() throws Throwable {
    List<String> names = items(i -> "topic" + i);
    var config =
        List.of(
            new AlterConfigOp(new ConfigEntry("segment.ms", "600000"), AlterConfigOp.OpType.SET));

    count(
        "create",
        () -> admin.createTopics(items(i -> new NewTopic(names.get(i), 1, (short) 1))).all().get());
    count(
        "expand",
        () -> admin.createPartitions(each(names, NewPartitions.increaseTo(2))).all().get());
    count(
        "alter",
        () ->
            admin
                .incrementalAlterConfigs(
                    each(
                        items(i -> new ConfigResource(ConfigResource.Type.TOPIC, names.get(i))),
                        config))
                .all()
                .get());
    List<TopicPartition> added = items(i -> new TopicPartition(names.get(i), 1));
    count("produce", () -> produce(added));
    count("trim", () -> trim(added));
    count("delete", () -> admin.deleteTopics(names).all().get());

    assertTrue(Collections.disjoint(names, admin.listTopics().names().get()));
  }

  @Test
  void manyRecordsAreResent() throws Throwable {
    broker.createTopic("resent", 1);
    produce(items(_ -> new TopicPartition("resent", 0)));
    var search =
        EmbeddedBroker.value(
            SearchRequests.parse(
                RecordServiceSearchRequest.newBuilder().setTopic("resent").build()));
    var to = Destinations.byKey(broker.controls().security(), "resent");

    STORAGE.holdAppends();
    var result =
        broker
            .controls()
            .records()
            .resendMatches(Caller.BROKER, search, TopicPrecondition.NONE, to);

    EngineBench.await(() -> logEnd("resent") == 2 * ITEMS);
    STORAGE.releaseAppends();
    assertEquals(ITEMS, EmbeddedBroker.value(result.get()).count());
  }

  @Test
  void manyPartitionsAreRestoredAndTrimmed() throws Throwable {
    broker.createTopic("wide", ITEMS);
    List<TopicPartition> partitions = items(i -> new TopicPartition("wide", i));
    produce(partitions);

    count("delete", () -> admin.deleteTopics(List.of("wide")).all().get());
    count(
        "restore",
        () -> {
          var request =
              new TopicHistory.Request("wide", OptionalLong.empty(), "wide", false, false, false);
          var feed =
              EmbeddedBroker.value(broker.controls().topics().restore(Caller.BROKER, request));
          while (EmbeddedBroker.value(feed.next().get()).isPresent()) {}
        });
    count("trim", () -> trim(partitions));
  }

  @Test
  void manyQuotasAndUsersAreSet() throws Throwable {
    var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);

    count(
        "quotas",
        () ->
            admin
                .alterClientQuotas(
                    items(i ->
                        new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("user", "u" + i)), rate)))
                .all()
                .get());
    count(
        "users",
        () ->
            admin
                .alterUserScramCredentials(
                    items(i -> new UserScramCredentialUpsertion("u" + i, scram, "password")))
                .all()
                .get());

    assertEquals(
        ITEMS, admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().size());
    assertEquals(ITEMS, admin.describeUserScramCredentials().users().get().size());
  }

  @Test
  void theCommitsAndHeartbeatsOfAConnectionShareOneWriteInOrder() throws Exception {
    broker.createTopic("read", 1);
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(commit("pipelined", "read", 0), 8);
      long before = offsetsLogEnd();
      STORAGE.holdAppends();
      for (int offset = 1; offset <= ITEMS; offset++) {
        wire.send(commit("pipelined", "read", offset), 8);
        wire.send(new HeartbeatRequestData().setGroupId("pipelined").setMemberId("m"), 4);
      }
      wire.send(new OffsetFetchRequestData().setGroupId("pipelined").setTopics(null), 7);
      wire.send(commit("pipelined", "read", 0), 8);

      EngineBench.await(() -> offsetsLogEnd() == before + ITEMS);
      STORAGE.releaseAppends();

      for (int i = 0; i < ITEMS; i++) {
        assertCommitted(wire.receive());
        assertInstanceOf(HeartbeatResponseData.class, wire.receive());
      }
      OffsetFetchResponseData fetched = wire.receive();
      assertEquals(ITEMS, fetched.topics().getFirst().partitions().getFirst().committedOffset());
      assertCommitted(wire.receive());
    }
  }

  @Test
  void aConnectionWithTooManyCommitsWaitsAndHoldsUpNoOther() throws Exception {
    broker.createTopic("busy", 1);
    try (var wire = new KafkaWire(broker.port());
        var other = new KafkaWire(broker.port())) {
      wire.call(commit("busy", "busy", 0), 8);
      long before = offsetsLogEnd();
      STORAGE.holdAppends();
      for (int offset = 1; offset <= 600; offset++) {
        wire.send(commit("busy", "busy", offset), 8);
      }

      EngineBench.await(() -> offsetsLogEnd() >= before + 512);
      other.call(new HeartbeatRequestData().setGroupId("other").setMemberId("m"), 4);
      assertEquals(before + 512, offsetsLogEnd());
      STORAGE.releaseAppends();

      for (int i = 0; i < 600; i++) {
        assertCommitted(wire.receive());
      }
    }
  }

  private static long offsetsLogEnd() {
    return logEnd("__consumer_offsets");
  }

  private static long logEnd(String topic) {
    return EmbeddedBroker.value(broker.controls().topics().describe(topic))
        .partitions()
        .getFirst()
        .logEnd();
  }

  private static OffsetCommitRequestData commit(String group, String topic, long offset) {
    var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(
                new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(partition))));
  }

  private static void assertCommitted(OffsetCommitResponseData response) {
    assertEquals(0, response.topics().getFirst().partitions().getFirst().errorCode());
  }

  private static void produce(List<TopicPartition> partitions) throws Exception {
    try (var producer = broker.producer("retry.backoff.ms", "0")) {
      for (var sent :
          partitions.stream()
              .map(to ->
                  producer.send(
                      new ProducerRecord<>(to.topic(), to.partition(), null, new byte[1])))
              .toList()) {
        sent.get();
      }
    }
  }

  private static void trim(List<TopicPartition> partitions) throws Exception {
    for (var result :
        admin
            .deleteRecords(each(partitions, RecordsToDelete.beforeOffset(1)))
            .lowWatermarks()
            .values()) {
      assertEquals(1, result.get().lowWatermark());
    }
  }

  private void count(String what, Executable request) throws Throwable {
    disk.fsyncs.clear();
    request.execute();
    List<Path> fsyncs = List.copyOf(disk.fsyncs);
    if (fsyncs.size() > FEW_FSYNCS) {
      excessive.add(
          "%s took %d fsyncs, from %s"
              .formatted(what, fsyncs.size(), fsyncs.subList(0, FEW_FSYNCS)));
    }
  }

  private static <T> List<T> items(IntFunction<T> item) {
    return IntStream.range(0, ITEMS).mapToObj(item).toList();
  }

  private static <K, V> Map<K, V> each(List<K> keys, V value) {
    return keys.stream().collect(Collectors.toMap(key -> key, _ -> value));
  }
}
