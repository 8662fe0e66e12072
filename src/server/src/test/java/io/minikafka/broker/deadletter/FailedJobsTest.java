package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.deadletter.FailedJobs.Job;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.caller.Caller;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The group "g" fails jobs of the topic "t", with Kafka's clients and the whole engine. */
@NullMarked
@Timeout(120)
@Extended
class FailedJobsTest {
  private static final String DLQ = "dlq.t";

  private final EmbeddedBroker broker;
  private final PartitionId partition;

  FailedJobsTest(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory, "group.dead-letter-auto-create", "true");
    partition = new PartitionId(broker.createTopic("t", 1), 0);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DLQ})
  void everyFailureCanBeFoundAndSentBackAlone(String letters) throws Exception {
    useLetters("g", letters);
    produce(652);
    work("g", 652, _ -> true);
    awaitCount(652);

    List<Job> all = listAll(100);
    assertEquals(LongStream.range(0, 652).boxed().toList().reversed(), offsets(all));
    Job job = all.get(651 - 17);
    assertEquals(
        List.of("t", partition, 1, Failure.REJECTED),
        List.of(
            job.topic(),
            job.status().partition(),
            job.status().attempts(),
            job.status().failure()));
    var wanted = new Position(partition, 17);
    var found = value(failed().find("g", Set.of(wanted, new Position(partition, 652))));
    assertEquals(Set.of(wanted), found.keySet());
    assertEquals(job.redrive(), found.get(wanted).redrive());

    assertEquals(1, redrive(List.of(job.redrive().orElseThrow()), false).originals());
    assertEquals(List.of(17L), work("g", 1, _ -> false));
    broker.restart();
    assertEquals(651, count());
    assertEquals(Map.of(), value(failed().find("g", Set.of(wanted))));
    assertEquals(651, redrive(List.of(), true).originals());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DLQ})
  void dismissalSparesTheJobsThatFailedAfterItsPreview(String letters) throws Exception {
    useLetters("g", letters);
    produce(10);
    work("g", 10, FailedJobsTest::isEven);
    awaitCount(5);
    var preview = value(dismiss(Optional.empty(), true));
    assertEquals(5, preview.jobs());
    broker.moveClock(1_000);
    produce(1);
    work("g", 1, FailedJobsTest::isEven);
    awaitCount(6);

    assertEquals(preview, value(dismiss(Optional.of(preview.scope()), false)));

    broker.restart();
    assertEquals(List.of(10L), offsets(listAll(100)));
    assertEquals(1, redrive(List.of(), false).originals());
    assertEquals(0, count());
  }

  @Test
  void dismissalIsStaleAfterAResetThatShowsMoreFailures() throws Exception {
    produce(10);
    work("g", 10, FailedJobsTest::isEven);
    reset(4);
    var preview = value(dismiss(Optional.empty(), true));
    assertEquals(2, preview.jobs());
    reset(10);
    assertEquals(BrokerError.STATE_MOVED, error(dismiss(Optional.of(preview.scope()), false)));
    assertEquals(5, count());
  }

  @Test
  void secondResetDoesNotReviveArchivedFailuresThatHaveRunAgain() throws Exception {
    produce(24_000);
    work("g", 24_000, FailedJobsTest::isEven);
    broker.moveClock(1_000);
    reset(0);
    int accepted = work("g", 4_000, _ -> false).size();
    // The worker may have fetched further jobs, which then ran too.
    long ranTo =
        broker
            .data()
            .coordinator()
            .query(groups -> groups.positions("g"))
            .get()
            .orElseThrow()
            .commits()
            .get(partition)
            .deliveries()
            .stream()
            .mapToLong(DeliveredRange::end)
            .max()
            .orElse(accepted);
    reset(24_000);
    broker.restart();

    var left = LongStream.range(ranTo, 24_000).filter(FailedJobsTest::isEven).boxed().toList();
    assertEquals(left, offsets(listAll(5_000)).stream().sorted().toList());
    awaitCount(left.size());
    assertEquals(left.size(), sum(true));
  }

  @Test
  void pageAndSearchReadOnlyTheArchivedPagesOfTheirJobs() throws Exception {
    produce(64_000);
    work("g", 64_000, FailedJobsTest::isEven);
    String cursor = value(failed().list(Access.UNRESTRICTED, "g", "", 20_000)).next();
    listAll(10_000);

    long before = failed().reads();
    assertEquals(50, value(failed().list(Access.UNRESTRICTED, "g", cursor, 50)).jobs().size());
    assertEquals(1, value(failed().find("g", Set.of(new Position(partition, 2)))).size());
    long reads = failed().reads() - before;
    assertTrue(reads <= 3, reads + " records of the offsets log were read");
  }

  @Test
  void secondSearchReadsFewDeadLetters() throws Exception {
    useLetters("g", DLQ);
    produce(8_000);
    work("g", 8_000, FailedJobsTest::isEven);
    awaitCount(4_000);
    assertEquals(Map.of(), value(failed().find("g", Set.of(new Position(partition, 1)))));

    for (long offset : List.of(0L, 998L, 1_000L, 7_998L)) {
      long before = failed().reads();
      var job = Set.of(new Position(partition, offset));
      assertEquals(job, value(failed().find("g", job)).keySet());
      long reads = failed().reads() - before;
      assertTrue(reads <= 1_000, reads + " letters were read");
    }
  }

  @Test
  void letterOfADeletedRecordIsStillAFailedJob() throws Exception {
    useLetters("g", DLQ);
    produce(2);
    work("g", 2, _ -> true);
    await(() -> queues().written() == 2);

    deleteRecords("t", 1);

    assertEquals(List.of(1L, 0L), offsets(listAll(100)));
    Redriven sent = redrive(List.of(), false);
    assertEquals(List.of(1, 1), List.of(sent.originals(), sent.missing()));
    assertEquals(List.of(0L), offsets(listAll(100)));
    assertEquals(1, count());
  }

  @Test
  void groupsThatShareADeadLetterTopicCountOnlyTheirOwnLetters() throws Exception {
    useLetters("g", DLQ);
    useLetters("other", DLQ);
    value(alter("other", Map.of("share.auto.offset.reset", "earliest")));
    for (int round = 0; round < 2; round++) {
      produce(10);
      work("g", 10, FailedJobsTest::isEven);
      awaitCount(5 + 5 * round);
      work("other", 10, _ -> true);
      int written = 15 + 15 * round;
      await(() -> queues().written() == written);
    }
    assertEquals(10, count());

    deleteRecords(DLQ, 17);
    assertEquals(3, count());
    assertEquals(List.of(18L, 16L, 14L), offsets(listAll(2)));
  }

  /** A group that is created again has no positions, like one of an older release. */
  @Test
  void lettersWithoutStoredPositionsAreCounted() throws Exception {
    useLetters("g", DLQ);
    produce(30);
    work("g", 30, FailedJobsTest::isEven);
    awaitCount(15);
    try (var admin = broker.admin()) {
      await(() ->
          admin
              .deleteShareGroups(List.of("g"))
              .all()
              .toCompletionStage()
              .handle((_, e) -> e == null)
              .toCompletableFuture()
              .join());
    }
    broker.restart();
    useLetters("g", DLQ);
    value(alter("g", Map.of("share.auto.offset.reset", "earliest")));
    work("g", 30, _ -> false);
    awaitCount(15);
  }

  @Test
  void jobsThatAwaitTheirLettersAreListedWithoutARange() throws Exception {
    broker.createTopic(DLQ, 1);
    useLetters("g", DLQ);
    produce(3);
    work("g", 3, FailedJobsTest::isEven);

    List<Job> all = listAll(1);

    assertEquals(List.of(2L, 0L), offsets(all));
    assertEquals(Optional.empty(), all.getFirst().redrive());
    assertEquals(
        BrokerError.INVALID_REQUEST, error(failed().list(Access.UNRESTRICTED, "g", "1_x", 1)));
  }

  @Test
  void noneOf20000ScatteredFailuresIsForgotten() throws Exception {
    produce(40_000);
    work("g", 40_000, FailedJobsTest::isEven);
    broker.restart();
    assertEquals(20_000, count());
    assertEquals(20_000, Set.copyOf(offsets(listAll(1_000))).size());
    assertEquals(20_000, sum(true));
    var oldest = new Position(partition, 2);
    assertEquals(
        Set.of(oldest),
        value(failed().find("g", Set.of(oldest, new Position(partition, 3)))).keySet());

    // Without workers, the group's limit ends the page early, and refuses the next.
    Redriven first = redrive(List.of(), false);
    assertEquals(20_000 - first.originals(), count());
    var rest = new DeadLetterQueues.RedriveRequest("g", first.remaining(), false, false);
    assertEquals(BrokerError.LIMIT_REACHED, error(queues().redrive(Caller.BROKER, rest)));

    List<Long> again = new ArrayList<>(work("g", first.originals(), _ -> false));
    while (count() > 0) {
      again.addAll(work("g", redrive(List.of(), false).originals(), _ -> false));
    }
    assertEquals(
        LongStream.range(0, 40_000).filter(FailedJobsTest::isEven).boxed().toList(),
        again.stream().sorted().toList());
  }

  @Test
  void archiveFollowsRetentionAndDismissalInSeveralPortions() throws Exception {
    produce(64_000);
    work("g", 64_000, FailedJobsTest::isEven);
    assertTrue(failures().getFirst().archived().size() > 4);
    assertEquals(32_000, sum(true));
    long listed = 0;
    List<LetterRange> ranges = List.of();
    do {
      var page = value(queues().list(Access.UNRESTRICTED, "g", ranges));
      listed += page.dropped().size();
      ranges = page.remaining();
    } while (!ranges.isEmpty());
    assertEquals(32_000, listed);

    deleteRecords("t", 2_001);
    awaitCount(30_999);

    assertEquals(30_999, value(dismiss(Optional.empty(), false)).jobs());
    broker.restart();
    assertEquals(List.of(), failures());
  }

  @Test
  void archivedJobsThatSucceedAfterAResetHaveNotFailed() throws Exception {
    produce(22_000);
    work("g", 22_000, FailedJobsTest::isEven);
    broker.moveClock(1_000);
    reset(100);
    assertEquals(50, listAll(100).size());

    work("g", 21_900, _ -> false);

    awaitCount(50);
    assertEquals(50, sum(true));
  }

  /** Letters of an import, between those of another group. */
  @Test
  void positionsOfLettersAreArchivedToo() throws Exception {
    broker.restart("group.max-bytes", "262144");
    broker.createTopic(DLQ, 1);
    useLetters("g", DLQ);
    produce(2_000);
    work("g", 2_000, _ -> false);
    try (var producer = broker.producer()) {
      for (int i = 0; i < 2_000; i++) {
        var letter = new ProducerRecord<byte[], byte[]>(DLQ, null);
        Map.of("topic", "t", "partition", 0, "offset", i, "group", i % 2 == 0 ? "g" : "other")
            .forEach((name, text) ->
                letter.headers().add(Origin.PREFIX + name, text.toString().getBytes(UTF_8)));
        var _ = producer.send(letter);
      }
    }
    awaitCount(1_000);
    await(() -> failures().getFirst().archived().size() == 1);

    assertEquals(1, redrive(List.of(new LetterRange(0, 10, 11)), false).originals());
    assertEquals(999, count());
    assertEquals(999, listAll(400).size());
    assertEquals(999, value(dismiss(Optional.empty(), false)).jobs());
    assertEquals(0, sum(true));
  }

  /** An eighth of this memory holds about 600 ranges. */
  @Test
  void smallPagesAreMergedWhenMemoryIsScarce() throws Exception {
    broker.restart("group.max-bytes", "262144");
    value(alter("g", Map.of("share.delivery.count.limit", "2", "share.retry.backoff.ms", "0")));
    produce(1_200);
    work("g", 1_800, FailedJobsTest::isEven, AcknowledgeType.RELEASE);
    awaitCount(1_200);
    await(() -> failures().getFirst().archived().size() == 1);

    List<Job> all = listAll(500);
    assertEquals(1_200, Set.copyOf(offsets(all)).size());
    assertEquals(
        600,
        all.stream()
            .filter(
                job -> job.status().failure() == Failure.EXHAUSTED && job.status().attempts() == 2)
            .count());
    assertEquals(1, redrive(List.of(all.get(1_150).redrive().orElseThrow()), false).originals());
    assertEquals(1_199, count());
  }

  private static boolean isEven(long offset) {
    return offset % 2 == 0;
  }

  /** Waits until the group's worker has left. */
  private void reset(long offset) throws Exception {
    try (var admin = broker.admin()) {
      var offsets = Map.of(new TopicPartition("t", 0), offset);
      await(() ->
          admin
              .alterShareGroupOffsets("g", offsets)
              .all()
              .toCompletionStage()
              .handle((_, e) -> e == null)
              .toCompletableFuture()
              .join());
    }
  }

  private void useLetters(String group, String topic) throws Exception {
    value(alter(group, Map.of("errors.deadletterqueue.topic.name", topic)));
  }

  private CompletableFuture<? extends Result<?>> alter(String group, Map<String, String> configs) {
    return broker
        .controls()
        .groups()
        .configs()
        .update(Access.UNRESTRICTED, Caller.BROKER, group, configs, List.of(), false);
  }

  private void produce(int jobs) {
    try (var producer = broker.producer()) {
      for (int i = 0; i < jobs; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[1]));
      }
    }
  }

  private List<Long> work(String group, int deliveries, LongPredicate rejects) throws Exception {
    return work(group, deliveries, rejects, AcknowledgeType.ACCEPT);
  }

  private List<Long> work(
      String group, int deliveries, LongPredicate rejects, AcknowledgeType otherwise)
      throws Exception {
    var config = broker.clientConfig("share.acknowledgement.mode", "explicit");
    config.putAll(Map.of("group.id", group, "fetch.max.wait.ms", "20"));
    List<Long> received = new ArrayList<>();
    try (var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("t"));
      await(() -> {
        for (var record : worker.poll(Duration.ofMillis(50))) {
          received.add(record.offset());
          worker.acknowledge(
              record, rejects.test(record.offset()) ? AcknowledgeType.REJECT : otherwise);
        }
        worker.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
        return received.size() >= deliveries;
      });
    }
    return received;
  }

  private void deleteRecords(String topic, long before) throws Exception {
    try (var admin = broker.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(before)))
          .all()
          .get();
    }
  }

  private List<PartitionFailures> failures() throws Exception {
    var coordinator = broker.data().coordinator();
    return coordinator
        .query(groups -> ShareProtocol.failed(groups, "g", coordinator.logStarts()))
        .get();
  }

  private long count() throws Exception {
    return failures().stream().mapToLong(PartitionFailures::count).sum();
  }

  private void awaitCount(long jobs) throws Exception {
    await(() -> count() == jobs);
  }

  private List<Job> listAll(int pageSize) throws Exception {
    List<Job> all = new ArrayList<>();
    String cursor = "";
    do {
      var page = value(failed().list(Access.UNRESTRICTED, "g", cursor, pageSize));
      all.addAll(page.jobs());
      cursor = page.next();
    } while (!cursor.isEmpty());
    return all;
  }

  private static List<Long> offsets(List<Job> jobs) {
    return jobs.stream().map(job -> job.status().offset()).toList();
  }

  private Redriven redrive(List<LetterRange> ranges, boolean validateOnly) throws Exception {
    return value(
        queues()
            .redrive(
                Caller.BROKER,
                new DeadLetterQueues.RedriveRequest("g", ranges, false, validateOnly)));
  }

  /** The originals of all pages of a redrive. */
  private long sum(boolean validateOnly) throws Exception {
    long originals = 0;
    List<LetterRange> ranges = List.of();
    do {
      Redriven page = redrive(ranges, validateOnly);
      originals += page.originals();
      ranges = page.remaining();
    } while (!ranges.isEmpty());
    return originals;
  }

  private CompletableFuture<Result<Dismissal.Done>> dismiss(
      Optional<Dismissal.Scope> preview, boolean validateOnly) {
    return queues().dismiss(Access.UNRESTRICTED, "g", preview, validateOnly);
  }

  private DeadLetterQueues queues() {
    return broker.controls().deadLetters();
  }

  private FailedJobs failed() {
    return queues().failedJobs();
  }

  private static BrokerError error(CompletableFuture<?> result) throws Exception {
    return assertInstanceOf(Result.Refused.class, result.get()).refusal().error();
  }

  private static <T> T value(CompletableFuture<? extends Result<? extends T>> result)
      throws Exception {
    if (result.get() instanceof Result.Done<? extends T> done) {
      return done.value();
    }
    throw new AssertionError(result.get());
  }
}
