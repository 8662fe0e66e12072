package io.minikafka.broker.fetch;

import static io.minikafka.broker.fetch.ReplayingConsumer.key;
import static io.minikafka.broker.fetch.ReplayingConsumer.wasReadAhead;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.fetch.FetchSession.PartitionKey;
import io.minikafka.broker.fetch.ReplayingConsumer.Received;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import io.minikafka.topic.SettingChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.opentest4j.AssertionFailedError;

/**
 * Changes something while records are read ahead, and compares each response with fresh reads on
 * new connections. The consumer reads real logs: a new topic, a topic with aborted and open
 * transactions, and a topic in the bucket. {@code -Dseed} and {@code -Dseeds} select other seeds.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit calls start().
@Extended
class ReadAheadSimulationTest {
  private static final int RECORDS = 50;
  private static final int VALUE_BYTES = 100;
  private static final String USER = "alice";

  /** The events that can follow any other. */
  private static final List<Event> REPEATABLE =
      List.copyOf(EnumSet.range(Event.SEEK, Event.NEED_MEMORY));

  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static int topics;

  enum Event {
    // The consumer changes its request.
    SEEK,
    PAUSE,
    ASSIGN,
    SWITCH_ISOLATION,
    LOWER_PARTITION_LIMIT,
    LOWER_RESPONSE_LIMIT,
    // The broker changes in ways that leave the records valid.
    APPEND,
    WAIT,
    NEED_MEMORY,
    OFFLOAD,
    // It changes what the same request must get.
    QUOTA,
    PAUSE_FETCHES,
    DELETE_RECORDS,
    RECREATE,
    COMPACT,
    CORRUPT,
    SKIP,
    TRUNCATE,
    DENY,
    FAIL_OVER
  }

  @BeforeAll
  static void start() throws Exception {
    broker =
        EmbeddedBroker.start(
            directory, new MemoryBucket()::newClient, "storage.retention-check-interval-ms", "10");
    broker.createTopic("transactions", 1, "remote.storage.enable", "false");
    broker.createTopic("remote", 1, "segment.bytes", "4096", "retention.ms", "-1");
    new ReplayRig(broker, directory, 1 << 20).append("remote", 2 * RECORDS, VALUE_BYTES);
    KafkaProducer<byte[], byte[]> producer =
        broker.producer("transactional.id", "t", "transaction.timeout.ms", "900000");
    producer.initTransactions();
    for (int i = 0; i < 20; i++) {
      producer.beginTransaction();
      producer
          .send(new ProducerRecord<>("transactions", ("" + i).repeat(99).getBytes(UTF_8)))
          .get();
      if (i % 3 == 1) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
    }
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("transactions", new byte[1])).get();
    producer.close(Duration.ZERO);
    Partition remote = broker.data().topics().topic("remote").orElseThrow().partitions().getFirst();
    Poll.await(() -> remote.maintenance().remoteEnd() > RECORDS);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @EnumSource
  void responsesEqualFreshReads(Event event) throws Exception {
    long first = Long.getLong("seed", 1);
    // An offload waits for the broker's next check.
    long seeds = event == Event.OFFLOAD || System.getProperty("seed") != null ? 1 : 3;
    for (long seed = first; seed < first + Long.getLong("seeds", seeds); seed++) {
      try (var run = new Run(seed, event)) {
        run.replayAround(event);
      } catch (AssertionError e) {
        throw new AssertionError("-Dseed=%d replays the failure".formatted(seed), e);
      }
    }
  }

  /**
   * The negative control. A broker that ignored an event would send the prepared records, as this
   * one does if the event follows the response.
   */
  @ParameterizedTest
  @EnumSource(from = "QUOTA")
  void theComparisonDetectsOutdatedRecords(Event event) throws Exception {
    try (var run = new Run(1, event)) {
      run.consumer.offsets.keySet().retainAll(List.of(run.first));
      run.consumer.pollUntilReadAhead();
      long offset = run.offset();
      List<Received> outdated = run.consumer.fetch();
      assertTrue(wasReadAhead(outdated));
      run.consumer.offsets.put(run.first, offset);
      run.apply(event);
      assertThrows(
          AssertionFailedError.class,
          () -> {
            // The comparison skips a log that compaction changes meanwhile.
            Map<PartitionKey, Integer> revisions;
            do {
              revisions = run.revisions();
              run.compare(outdated, revisions);
            } while (!revisions.equals(run.revisions()));
          });
    }
  }

  private static final class Run implements AutoCloseable {
    private final SplittableRandom random;
    private final String topic = "t" + topics++;
    private final PartitionKey first = key(topic, 0);
    private final ReplayRig rig;
    private final ReplayingConsumer consumer;
    private long quotaBytes = Long.MAX_VALUE;

    Run(long seed, Event event) throws Exception {
      random = new SplittableRandom(seed * 31 + event.name().hashCode());
      // The smaller limits let only some partitions into each response.
      rig = new ReplayRig(broker, directory, random.nextBoolean() ? 2_500 : 1 << 20);
      create();
      consumer = new ReplayingConsumer(rig, USER);
      consumer.usesFetchSession = random.nextBoolean();
      consumer.maxBytes = random.nextInt(4) == 0 ? 2_500 : consumer.maxBytes;
      consumer.isolation = Isolation.ofKafka((byte) random.nextInt(2));
      consumer.leaderEpoch = random.nextInt(2) - 1;
      consumer.assign(rig.topic(topic));
      consumer.assign(rig.topic(random.nextBoolean() ? "transactions" : "remote"));
    }

    private void create() throws Exception {
      broker.createTopic(
          topic,
          2,
          "segment.bytes",
          "4096",
          "retention.ms",
          "-1",
          "remote.storage.enable",
          "false",
          "min.cleanable.dirty.ratio",
          "0");
      rig.append(topic, RECORDS, VALUE_BYTES);
    }

    void replayAround(Event event) throws Exception {
      int fetches = 0;
      while (!wasReadAhead(fetchAndCompare())) {
        assertTrue(++fetches < 10, "nothing was read ahead");
      }
      apply(event);
      for (int i = 0; i < 8; i++) {
        fetchAndCompare();
        if (random.nextInt(4) == 0) {
          apply(REPEATABLE.get(random.nextInt(REPEATABLE.size())));
        }
      }
    }

    private List<Received> fetchAndCompare() throws Exception {
      Map<PartitionKey, Integer> revisions = revisions();
      boolean throttled = consumer.delayMs() > 0;
      List<PartitionKey> requestOrder = List.copyOf(consumer.offsets.keySet());
      long bytesBefore = rig.fetchedBytes;
      long partitionBytesBefore = rig.partitionBytes;
      List<Received> response = consumer.fetch();
      assertEquals(bytes(response), rig.fetchedBytes - bytesBefore);
      assertEquals(bytes(response), rig.partitionBytes - partitionBytesBefore);
      boolean hasMore = compare(response, revisions);
      boolean failed = response.stream().anyMatch(part -> part.data().error() != BrokerError.NONE);
      assertTrue(bytes(response) > 0 || !hasMore || throttled || failed, "no progress");
      // Like Kafka's Java consumer, ask for the served partitions last.
      for (Received part : response) {
        if (part.bytes() > 0 && requestOrder.contains(part.key())) {
          consumer.offsets.putLast(part.key(), part.data().to());
        }
      }
      consumer.onSent();
      // Otherwise the next event or request comes before the worker has read ahead.
      if (random.nextInt(4) > 0) {
        consumer.idle();
      }
      return response;
    }

    private static long bytes(List<Received> response) {
      return response.stream().mapToLong(Received::bytes).sum();
    }

    /** Returns whether a fresh read finds records in any of the response's partitions. */
    boolean compare(List<Received> response, Map<PartitionKey, Integer> revisions)
        throws Exception {
      long limit =
          Math.min(Math.min(consumer.maxBytes, rig.data.limits().maxFetchBytes()), quotaBytes);
      assertTrue(bytes(response) <= limit, "the response exceeds its limit");
      boolean hasMore = false;
      for (Received part : response) {
        if (consumer.usesFetchSession && part.data().error() == BrokerError.UNKNOWN_TOPIC) {
          // A session reports a topic's deletion once, even if the name is in use again.
          continue;
        }
        Received fresh = consumer.readFresh(part.key(), part.offset());
        // Compaction continues in the background, and may have changed the log between the reads.
        if (revisions().equals(revisions)) {
          compare(part, fresh);
          hasMore |= fresh.bytes() > 0;
        }
      }
      return hasMore;
    }

    private static void compare(Received part, Received fresh) {
      PartitionData got = part.data();
      PartitionData wanted = fresh.data();
      // A full response does not look for corruption in its remaining partitions.
      boolean postponed = got.error() == BrokerError.NONE && part.bytes() == 0;
      if (!(postponed && wanted.error() == BrokerError.DAMAGED_RANGE)) {
        assertEquals(wanted.error(), got.error());
        assertTrue(got.to() <= wanted.to(), "the response goes further than a fresh read");
      }
      assertEquals(
          fresh.records().stream().filter(record -> record.offset() < got.to()).toList(),
          part.records());
      assertEquals(
          List.of(wanted.logStart(), wanted.lastStableOffset(), wanted.highWatermark()),
          List.of(got.logStart(), got.lastStableOffset(), got.highWatermark()));
    }

    Map<PartitionKey, Integer> revisions() {
      Map<PartitionKey, Integer> revisions = new HashMap<>();
      rig.topic(topic)
          .partitions()
          .forEach(one -> revisions.put(key(topic, one.id().partition()), one.revision()));
      return revisions;
    }

    long offset() {
      return consumer.offsets.getOrDefault(first, 0L);
    }

    void apply(Event event) throws Exception {
      Partition partition = rig.topic(topic).partitions().getFirst();
      switch (event) {
        case SEEK -> consumer.offsets.put(first, random.nextLong(RECORDS));
        case PAUSE -> consumer.offsets.remove(first);
        case ASSIGN ->
            List.of("transactions", "remote")
                .forEach(name -> consumer.offsets.putIfAbsent(key(name, 0), 0L));
        case SWITCH_ISOLATION ->
            consumer.isolation =
                Isolation.ofKafka((byte) (consumer.isolation == Isolation.READ_COMMITTED ? 0 : 1));
        case LOWER_PARTITION_LIMIT -> consumer.partitionMaxBytes = 600;
        case LOWER_RESPONSE_LIMIT -> consumer.maxBytes = 600;
        case APPEND -> rig.append(topic, 2, VALUE_BYTES);
        case WAIT -> rig.timers.advanceMs(random.nextInt(1_500));
        case NEED_MEMORY -> rig.memory.take(ReplayRig.MEMORY_BYTES / 2).release();
        case OFFLOAD -> {
          configure("remote.storage.enable", "true");
          Poll.await(() -> partition.maintenance().remoteEnd() > offset());
        }
        case QUOTA -> {
          // A response may hold half a second of quota.
          quotaBytes = 400;
          rig.limitFetchRate(USER, 2 * quotaBytes);
        }
        case PAUSE_FETCHES -> partition.pauseFetches(true);
        case DELETE_RECORDS -> partition.trimTo(offset() + 1);
        case RECREATE -> {
          delete();
          create();
        }
        case COMPACT -> {
          configure("cleanup.policy", "compact");
          Poll.await(
              () -> consumer.readFresh(first, offset()).records().getFirst().offset() > offset());
        }
        case CORRUPT -> rig.corruptAndDetect(partition, offset() + random.nextInt(2));
        case SKIP, TRUNCATE -> {
          rig.corruptAndDetect(partition, offset() + 1);
          rig.repair(
              topic, event == Event.SKIP ? RepairAction.SKIP : RepairAction.CUT, offset() + 1);
          rig.append(topic, 10, VALUE_BYTES);
        }
        case DENY -> TestAcls.set(rig.security, ReplayRig.ALLOW_ALL, "deny * read topic " + topic);
        case FAIL_OVER -> rig.startLeaderEpoch();
      }
    }

    private void configure(String name, String value) {
      var changes = List.of(SettingChange.set(name, value));
      assertInstanceOf(Result.Done.class, rig.data.topics().alter(topic, changes, false).join());
    }

    private void delete() {
      assertInstanceOf(Result.Done.class, rig.data.topics().delete(topic, false).join());
    }

    @Override
    public void close() {
      consumer.close();
      assertEquals(0, rig.memory.usedBytes() + rig.memory.spareBytes());
      delete();
    }
  }
}
