package io.minikafka.frontend.grpc;

import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.offsets;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static io.minikafka.frontend.grpc.LocalRecords.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.Timers;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchEnd;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.audit.Audit;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.records.resend.ResentMatches;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.LocalRecords.Responses;
import io.minikafka.frontend.grpc.convert.SearchRequests;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.GapBatch;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.kafkabatch.TakenScratchMemory;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.suite.Extended;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a search may take from producers, from other searches and from other users. */
@Timeout(60)
@Extended
class SearchLimitsTest {
  /** The share of searches in a 256 MiB container. */
  private static final long MEMORY_BYTES = 1_500_000;

  private final ExecutorService searchThread = Executors.newSingleThreadExecutor();
  private final TickingTimers timers = new TickingTimers();
  private final AtomicInteger turns = new AtomicInteger();
  private TestBroker broker;
  private Topic topic;
  private RecordAccess access;

  /** Each reading of the clock advances it, which makes all work look slow. */
  private static final class TickingTimers implements Timers {
    private final AtomicLong nanos = new AtomicLong();
    volatile long tickMs;
    volatile LongSupplier extraMs = () -> 0;

    @Override
    public long nanoTime() {
      return nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(tickMs))
          + TimeUnit.MILLISECONDS.toNanos(extraMs.getAsLong());
    }

    @Override
    public Timer after(long delayNanos, Runnable work) {
      return () -> {};
    }
  }

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    broker =
        new TestBroker(
            dir,
            FlushPolicy.NONE,
            new BrokerLimits(1 << 20, 1 << 20, 60_000, 100, 1_000),
            new HandTimers(),
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    topic = broker.create("t", 1);
    access =
        new RecordAccess(
            broker.topics,
            new RecordAccess.Dependencies(
                task -> {
                  turns.incrementAndGet();
                  searchThread.execute(task);
                },
                timers,
                InstantSource.system(),
                () -> MEMORY_BYTES,
                Optional.empty(),
                Audit.OFF));
  }

  @AfterEach
  void stop() throws Exception {
    searchThread.shutdown();
    broker.close();
  }

  private void appendBatch(List<String> values) {
    appendBatch(topic.partitions().getFirst(), values);
  }

  private static void appendBatch(Partition partition, List<String> values) {
    SimpleRecord[] records =
        values.stream().map(value -> new SimpleRecord(0, utf8(value))).toArray(SimpleRecord[]::new);
    var appended = new CompletableFuture<AppendResult>();
    partition.append(
        KafkaBatches.checked(Compression.LZ4, records), Durability.TOPIC, appended::complete);
    assertInstanceOf(AppendResult.Appended.class, appended.join());
  }

  private Responses<?, RecordServiceSearchResponse> start(
      String user, RecordServiceSearchRequest.Builder request) {
    return LocalRecords.start(access, new Caller(-1, user, "", ""), request);
  }

  private RecordServiceSearchResponse search(RecordServiceSearchRequest.Builder request) {
    return LocalRecords.merge(start("admin", request));
  }

  private static Match.Builder regex(String regex) {
    return Match.newBuilder().setRegex(regex);
  }

  @Test
  void theNewestRecordsBeforeAGapNeedNoScanOfOlderOnes() {
    for (int i = 0; i < 200; i++) {
      appendBatch(Collections.nCopies(100, "old"));
    }
    topic.partitions().getFirst().append(GapBatch.of(1_000_000), Durability.WRITTEN, _ -> {});
    appendBatch(List.of("new"));

    var newest = in("t").setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST).setMaxRecords(3);
    var found = LocalRecords.merge(LocalRecords.start(access, Caller.BROKER, newest));

    assertEquals(List.of(1_020_000L, 19_999L, 19_998L), offsets(found));
    long allBytes = search(in("t").setValue(text("none"))).getProgress().getScannedBytes();
    assertTrue(
        found.getProgress().getScannedBytes() < allBytes / 20, found.getProgress()::toString);
  }

  @Test
  void aResendToSlowStorageRespondsBeforeItsClientTimesOut() throws Exception {
    appendBatch(Collections.nCopies(700, "x".repeat(10_000)));
    Partition slow = broker.create("slow", 1).partitions().getFirst();
    broker.create("fast", 1);
    timers.extraMs = () -> 50 * slow.highWatermark();

    ResentMatches part = resend("slow");

    assertTrue(50 * part.count() < 10_000, () -> part.count() + " copies of 50 ms each");
    assertEquals(part.count(), slow.highWatermark());
    assertEquals(part.count(), part.search().remaining().getFirst().from().orElseThrow());
    assertEquals(700, resend("fast").count());
  }

  private ResentMatches resend(String to) {
    var search =
        value(SearchRequests.parse(in("t").setMaxRecords(700).setMaxPayloadBytes(1).build()));
    var destination = Destinations.byKey(broker.data.security(), to);
    return value(
        access.resendMatches(Caller.BROKER, search, TopicPrecondition.NONE, destination).join());
  }

  @Test
  void matchingTakesNoScratchMemoryFromProducers() throws InterruptedException {
    appendBatch(List.of("x".repeat(600_000) + "GÜNTHER"));

    try (var _ = new TakenScratchMemory()) {
      for (Match.Builder match : List.of(text("Günther"), regex("günther$"))) {
        assertEquals(List.of(0L), offsets(search(in("t").setValue(match.setIgnoreCase(true)))));
      }
    }
  }

  @Test
  void slowSearchRespondsInTheMiddleOfABatch() {
    appendBatch(Collections.nCopies(20, "x".repeat(20_000)));
    timers.tickMs = 100;

    List<Long> scanned = new ArrayList<>();
    start("admin", in("t").setValue(text("Günther").setIgnoreCase(true)))
        .forEachRemaining(response -> scanned.add(response.getProgress().getScannedRecords()));

    assertTrue(scanned.getFirst() < 20, "scanned " + scanned);
    assertEquals(20, scanned.getLast());
  }

  /** Each turn waits for a turn of every other search, however slow that is. */
  @Test
  void listOfManyPartitionsNeedsFewTurns() throws Exception {
    broker.create("wide", 100).partitions().forEach(it -> appendBatch(it, List.of("a")));
    timers.tickMs = 1;

    var list = in("wide").setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST);

    assertEquals(100, search(list).getRecordsCount());
    assertTrue(turns.get() < 50, "turns: " + turns);
  }

  @Test
  void recordThatTakesTooLongIsReportedAndTheSearchGoesOn() {
    appendBatch(List.of("[" + "1,".repeat(20_000) + "2]", "[2]"));
    timers.tickMs = 200;

    for (var request :
        List.of(in("t").setValue(regex("2]")), in("t").setFilter("value.exists(n, n == 2)"))) {
      RecordServiceSearchResponse found = search(request);

      assertEquals(List.of(1L), offsets(found));
      assertEquals(
          List.of(
              "left out 1 record that exceeded a limit, first at partition 0, offset 0:"
                  + " it takes more than 3 s"),
          found.getProgress().getUnevaluatedList().stream()
              .map(UnevaluatedRecords::getMessage)
              .toList());
    }
  }

  @Test
  void oneUsersTailsAndSearchesLeaveSpaceForOtherUsers() {
    List<Responses<?, ?>> open = new ArrayList<>();
    var tail = in("t").setFollow(true);
    for (var request : List.of(tail, in("t"))) {
      fill(open, "bob", request);

      open.add(start("alice", request));
      open.add(start("admin", request));
    }

    open.forEach(Responses::close);
    assertEquals(0, start("bob", tail).next().getRecordsCount());
  }

  @Test
  void tailsOfAllUsersLeaveSpaceForTheLargestRead() {
    List<Responses<?, ?>> open = new ArrayList<>();
    fill(open, Caller.ANONYMOUS, in("t").setFollow(true));

    assertEquals(9, open.size());
    assertEquals(
        SearchEnd.SEARCH_END_COMPLETE, search(in("t").setMaxPayloadBytes(64 << 10)).getEnd());
  }

  private void fill(
      List<Responses<?, ?>> open, String user, RecordServiceSearchRequest.Builder request) {
    var refusal =
        refused(() -> {
          while (open.size() < 100) {
            open.add(start(user, request));
          }
          return open;
        });
    assertEquals("LIMIT_REACHED", refusal.reason());
  }
}
