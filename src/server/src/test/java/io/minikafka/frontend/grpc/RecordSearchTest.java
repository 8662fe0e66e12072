package io.minikafka.frontend.grpc;

import static io.minikafka.admin.v1.SearchOrder.SEARCH_ORDER_NEWEST_FIRST;
import static io.minikafka.admin.v1.SearchOrder.SEARCH_ORDER_OLDEST_FIRST;
import static io.minikafka.admin.v1.SearchOrder.SEARCH_ORDER_UNSPECIFIED;
import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.offsets;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static io.minikafka.frontend.grpc.LocalRecords.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import com.sun.management.ThreadMXBean;
import io.grpc.Status;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.HeaderMatch;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.RecordTransaction;
import io.minikafka.admin.v1.SearchEnd;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.record.Header;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Extended
class RecordSearchTest {
  private static final List<SearchOrder> ORDERS =
      List.of(SEARCH_ORDER_UNSPECIFIED, SEARCH_ORDER_OLDEST_FIRST, SEARCH_ORDER_NEWEST_FIRST);

  @TempDir static Path data;
  private static EmbeddedBroker broker;
  private static LocalRecords records;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(data, "storage.retention-check-interval-ms", "100");
    records = new LocalRecords(broker);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Batches of ten records, with the timestamps 0, 1, 2 and so on. */
  private static void fill(String topic, int count, int valueBytes) {
    for (int first = 0; first < count; first += 10) {
      records.append(
          topic,
          0,
          IntStream.range(first, first + 10)
              .mapToObj(i -> record(i, utf8("k" + i), utf8("v".repeat(valueBytes))))
              .toArray(NewRecord[]::new));
    }
  }

  private static List<Long> range(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  private static List<String> skipped(RecordServiceSearchResponse response) {
    return response.getSkippedList().stream()
        .map(it -> "%s %d-%d".formatted(it.getReason(), it.getFromOffset(), it.getToOffset()))
        .toList();
  }

  @Test
  void conditionsSeeTheSameFieldsInEveryBatchFormat() {
    for (String codec : List.of("native", "none", "gzip", "snappy", "lz4", "zstd")) {
      String topic = "format-" + codec;
      broker.createTopic(topic, 1);
      // The second value spans several chunks of a decompressor.
      String[][] rows = {
        {"ada", "3 apples", "web"},
        {"adam", "x".repeat(150_000) + "needle", null},
        {null, "", "shop"},
        {"", null, ""}
      };
      if (codec.equals("native")) {
        for (int i = 0; i < rows.length; i++) {
          var header = new Header("via", Optional.ofNullable(utf8(rows[i][2])).map(Bytes::of));
          records.append(topic, 0, record(i, utf8(rows[i][0]), utf8(rows[i][1]), header));
        }
      } else {
        try (var producer =
            broker.producer(
                "compression.type", codec, "batch.size", "500000", "linger.ms", "999")) {
          for (int i = 0; i < rows.length; i++) {
            var sent = new ProducerRecord<>(topic, 0, (long) i, utf8(rows[i][0]), utf8(rows[i][1]));
            sent.headers().add("via", utf8(rows[i][2]));
            var _ = producer.send(sent);
          }
        }
      }
      var via = HeaderMatch.newBuilder().setKey("via");

      assertFinds(in(topic).setKey(text("ada")), 0, 1);
      assertFinds(in(topic).setKey(text("ADA").setWhole(true).setIgnoreCase(true)), 0);
      assertFinds(in(topic).setKey(text("").setWhole(true)), 3);
      assertFinds(in(topic).setValue(text("xneedle")), 1);
      assertFinds(in(topic).setValue(Match.newBuilder().setRegex("^\\d a|le$")), 0, 1);
      assertFinds(in(topic).setValue(text("")), 0, 1, 2);
      assertFinds(in(topic).setValue(text("ada")));
      assertFinds(in(topic).addHeaders(via), 0, 1, 2, 3);
      assertFinds(in(topic).addHeaders(via.setValue(text(""))), 0, 2, 3);
      assertFinds(in(topic).setAnywhere(text("p")), 0, 2);
      assertFinds(in(topic).setKey(text("ada")).setValue(text("needle")), 1);
      assertFinds(
          in(topic).setFromTime(Timestamps.fromMillis(1)).setToTime(Timestamps.fromMillis(3)),
          1,
          2);
      assertFinds(in(topic).setFromOffset(3), 3);
      assertFinds(in(topic).setLastOffsets(2), 2, 3);

      List<FoundRecord> all = records.search(in(topic)).getRecordsList();
      assertEquals("web", all.get(0).getHeaders(0).getValue().getText());
      assertEquals(150_006, all.get(1).getValue().getSizeBytes());
      assertEquals(4096, all.get(1).getValue().getText().length());
      assertTrue(all.get(1).getTruncated() && !all.get(0).getTruncated());
      assertTrue(!all.get(2).hasKey() && all.get(2).hasValue() && !all.get(3).hasValue());
    }
  }

  private static void assertFinds(RecordServiceSearchRequest.Builder request, long... expected) {
    List<Long> forward = Arrays.stream(expected).boxed().toList();
    for (SearchOrder order : ORDERS) {
      assertEquals(
          order == SEARCH_ORDER_NEWEST_FIRST ? forward.reversed() : forward,
          offsets(records.search(request.setOrder(order))),
          request::toString);
    }
  }

  @Test
  void continuingAfterAnyLimitReturnsEveryMatchOnceAndInOrder() {
    broker.createTopic("paged", 4, "segment.bytes", "100000", "flush.policy", "none");
    Random random = new Random(3);
    List<Long> expected = new ArrayList<>();
    for (long time = 0; time < 3_000; ) {
      NewRecord[] batch = new NewRecord[1 + random.nextInt(30)];
      for (int i = 0; i < batch.length; i++, time++) {
        // Dense at the end, so that backward windows overflow.
        boolean hit = random.nextInt(time < 2_500 ? 40 : 1) == 0;
        batch[i] = record(time, null, utf8((hit ? "hit" : "") + ".".repeat(random.nextInt(400))));
        if (hit) {
          expected.add(time);
        }
      }
      records.append("paged", random.nextInt(3), batch);
    }
    for (SearchOrder order : ORDERS) {
      for (var request :
          List.of(
              in("paged"),
              in("paged").setMaxRecords(37),
              in("paged").setMaxScannedBytes(1),
              in("paged").setMaxDuration(Durations.fromMillis(1)))) {
        request.setOrder(order).setValue(text("hit"));
        List<Long> times = new ArrayList<>();
        int calls = 0;
        long searched = 0;
        do {
          var response = records.search(request);
          searched += response.getProgress().getScannedRecords();
          response.getRecordsList().forEach(found -> times.add(found.getTimestampMs()));
          assertEquals(
              response.getRemainingCount() == 0,
              response.getEnd() == SearchEnd.SEARCH_END_COMPLETE);
          request.clearRanges().addAllRanges(response.getRemainingList());
          assertTrue(++calls < 3_000, "no progress");
        } while (request.getRangesCount() > 0);

        if (order == SEARCH_ORDER_UNSPECIFIED) {
          Collections.sort(times);
        }
        assertEquals(order == SEARCH_ORDER_NEWEST_FIRST ? expected.reversed() : expected, times);
        assertEquals(records.search(in("paged")).getRecordsCount(), searched, request::toString);
        assertTrue(calls > 5 || request.getMaxRecords() + request.getMaxScannedBytes() == 0);
      }
    }
  }

  @Test
  void scanAllocatesNothingPerRecord() throws Exception {
    broker.createTopic("many", 1, "flush.policy", "none");
    NewRecord one = record(0, utf8("key"), utf8("value"), Header.of("name", utf8("header")));
    for (int i = 0; i < 200; i++) {
      records.append("many", 0, Collections.nCopies(100, one).toArray(NewRecord[]::new));
    }
    try (var producer = broker.producer("compression.type", "lz4", "linger.ms", "999")) {
      for (int i = 0; i < 20_000; i++) {
        var _ = producer.send(new ProducerRecord<>("many", utf8("key"), utf8("value")));
      }
    }
    var request = in("many").setAnywhere(text("needle"));
    assertEquals(40_000, records.search(request).getProgress().getScannedRecords());

    // It holds once the JIT has compiled the scan, which takes longer on a busy machine.
    var bytes = new AtomicLong();
    new Poll(60, 10)
        .until(
            () -> "a scan without allocations; the last one allocated " + bytes,
            () -> {
              long before = allocatedBySearches();
              records.search(request);
              bytes.set(allocatedBySearches() - before);
              // The smallest object has 16 bytes.
              return bytes.get() > 0 && bytes.get() < 8 * 40_000;
            });
  }

  private static long allocatedBySearches() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("minikafka-search-"))
        .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
        .sum();
  }

  @Test
  void transactionsAreHiddenOrLabelled() {
    broker.createTopic("txn", 1);
    try (var producer = broker.producer("transactional.id", "search")) {
      producer.initTransactions();
      for (String outcome : List.of("commit", "abort", "open")) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>("txn", utf8(outcome)));
        producer.flush();
        switch (outcome) {
          case "commit" -> producer.commitTransaction();
          case "abort" -> producer.abortTransaction();
          default -> records.append("txn", 0, record(0, null, utf8("plain")));
        }
      }

      assertFinds(in("txn"), 0);
      assertEquals(List.of("SKIP_REASON_PENDING 4-6"), skipped(records.search(in("txn"))));
      assertFinds(in("txn").setIncludeAborted(true), 0, 2);
      for (SearchOrder order : List.of(SEARCH_ORDER_UNSPECIFIED, SEARCH_ORDER_OLDEST_FIRST)) {
        var all = in("txn").setIncludeAborted(true).setIncludePending(true).setOrder(order);
        assertEquals(
            List.of(
                RecordTransaction.RECORD_TRANSACTION_COMMITTED,
                RecordTransaction.RECORD_TRANSACTION_ABORTED,
                RecordTransaction.RECORD_TRANSACTION_PENDING,
                RecordTransaction.RECORD_TRANSACTION_UNSPECIFIED),
            records.search(all).getRecordsList().stream()
                .map(FoundRecord::getTransaction)
                .toList());
      }
      producer.abortTransaction();
    }
  }

  @Test
  void compactedOffsetsAreSkippedSilently() {
    broker.createTopic("compacted", 1, "cleanup.policy", "compact", "segment.bytes", "1024");
    try (var producer = broker.producer("linger.ms", "999")) {
      for (int i = 0; i < 40; i++) {
        String key = i % 10 == 1 ? "unique" + i : "same";
        var _ = producer.send(new ProducerRecord<>("compacted", utf8(key), new byte[300]));
        if (i % 5 == 4) {
          producer.flush();
        }
      }
    }
    FakeBroker.await("compaction", () -> records.search(in("compacted")).getRecordsCount() < 20);

    assertFinds(in("compacted").setKey(text("unique")), 1, 11, 21, 31);
    assertEquals(List.of(), skipped(records.search(in("compacted"))));
  }

  @Test
  void corruptionIsReportedAndPassedOverBeforeAndAfterItsRepair() throws IOException {
    for (SearchOrder order : ORDERS) {
      String topic = "corrupt-" + order.getNumber();
      UUID id = broker.createTopic(topic, 1);
      fill(topic, 30, 100);
      Path segment = data.resolve(id + "/0/00000000000000000000.log");
      try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
        // In the value of offset 10, the first record of the second batch.
        file.seek(96 + 10 * 130 + 96 + 80);
        file.write('X');
      }
      List<Long> intact = new ArrayList<>(range(0, 10));
      intact.addAll(range(20, 30));

      var found = records.search(in(topic).setOrder(order));
      assertEquals(intact, offsets(found).stream().sorted().toList());
      assertEquals(List.of("SKIP_REASON_CORRUPT 10-20"), skipped(found));
      var read = RecordServiceReadRequest.newBuilder().setTopic(topic).setOffset(10).build();
      assertEquals(Status.Code.DATA_LOSS, refused(() -> records.read(read).next()).code());

      var logs = broker.controls().logs();
      value(logs.repair(Caller.BROKER, topic, 0, RepairAction.SKIP, 10, false).join());
      found = records.search(in(topic).setOrder(order));
      assertEquals(intact, offsets(found).stream().sorted().toList());
      assertEquals(List.of("SKIP_REASON_LOST 10-20"), skipped(found));
    }
  }

  @Test
  void slowReaderGetsNoReadAheadAndLearnsOfDeletedRecords() throws Exception {
    broker.createTopic("slow", 1);
    fill("slow", 100, 4_000);
    try (var search = records.start(in("slow"));
        var admin = broker.admin()) {
      int first = search.next().getRecordsCount();
      assertTrue(first < 20, "read " + first);
      admin
          .deleteRecords(Map.of(new TopicPartition("slow", 0), RecordsToDelete.beforeOffset(95)))
          .all()
          .get();

      var rest = RecordServiceSearchResponse.newBuilder();
      search.forEachRemaining(rest::mergeFrom);
      assertEquals(List.of("SKIP_REASON_DELETED " + first + "-95"), skipped(rest.build()));
      assertEquals(range(95, 100), offsets(rest.build()));
    }
    assertEquals(
        List.of("SKIP_REASON_DELETED 0-95"),
        skipped(records.search(in("slow").setFromOffset(0).setOrder(SEARCH_ORDER_NEWEST_FIRST))));
  }

  @Test
  void followSeesNewRecordsAndPartitionsUntilTheTopicIsDeleted() throws Exception {
    broker.createTopic("live", 1);
    records.append("live", 0, record(0, null, utf8("old")));
    try (var search = records.start(in("live").setFollow(true).setLastOffsets(0));
        var admin = broker.admin()) {
      assertEquals(0, search.next().getRecordsCount());
      admin.createPartitions(Map.of("live", NewPartitions.increaseTo(2))).all().get();
      records.append("live", 0, record(0, null, utf8("a")));
      records.append("live", 1, record(0, null, utf8("b")));
      List<String> seen = new ArrayList<>();
      while (seen.size() < 2) {
        search.next().getRecordsList().forEach(found -> seen.add(found.getValue().getText()));
      }
      assertEquals(Set.of("a", "b"), Set.copyOf(seen));

      admin.deleteTopics(List.of("live")).all().get();
      assertEquals(Status.Code.NOT_FOUND, refused(search::next).code());
    }
  }

  @Test
  void liveTailsLeaveSpaceForSearchesAndFreeTheirsWhenCancelled() {
    broker.createTopic("busy", 1);
    List<LocalRecords.Responses<?, ?>> tails = new ArrayList<>();
    try {
      var refusal =
          refused(() -> {
            while (tails.size() < 100) {
              tails.add(records.start(in("busy").setFollow(true)));
            }
            return tails;
          });
      assertEquals("LIMIT_REACHED", refusal.reason());
      assertEquals(SearchEnd.SEARCH_END_COMPLETE, records.search(in("busy")).getEnd());
      tails.removeLast().close();
      tails.add(records.start(in("busy").setFollow(true)));
    } finally {
      tails.forEach(LocalRecords.Responses::close);
    }
  }

  @Test
  void oneUsersLogTailsLeaveSpaceForAnotherUser() {
    broker.createTopic("tailed", 1);
    var logs = broker.controls().logs();
    var tail = new Tail(new TailStart.At(0), true, 1, 1);
    var bob = new Caller(-1, "bob", "", "");
    List<Feed<?>> open = new ArrayList<>();
    while (logs.tail(bob, "tailed", 0, tail) instanceof Result.Done<Feed<TailItem>>(var feed)) {
      open.add(feed);
    }

    assertEquals(10, open.size());
    open.add(value(logs.tail(new Caller(-2, "alice", "", ""), "tailed", 0, tail)));
    open.forEach(Feed::close);
  }

  @Test
  void invalidFieldsAreAllNamed() {
    var request =
        in("any")
            .setKey(Match.newBuilder().setRegex("("))
            .setValue(Match.getDefaultInstance())
            .setMaxRecords(-1)
            .setFollow(true)
            .setOrder(SEARCH_ORDER_NEWEST_FIRST);

    assertEquals(
        Set.of("key", "value", "max_records", "order"),
        refused(() -> records.search(request)).fields().keySet());
  }

  @Test
  void largeRecordIsReadWholeAndResentExactly() throws IOException {
    broker.createTopic("large", 1, "max.message.bytes", "4000000");
    broker.createTopic("copies", 7, "max.message.bytes", "4000000");
    broker.createTopic("small", 1, "max.message.bytes", "1000");
    byte[] binary = new byte[300_000];
    new Random(5).nextBytes(binary);
    String text = "é\"€\n".repeat(200_000);
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "4000000")) {
      var sent = new ProducerRecord<>("large", 0, 5L, binary, utf8(text));
      IntStream.range(0, 3_000).forEach(i -> sent.headers().add("h" + i, utf8(i == 1 ? null : "")));
      var _ = producer.send(sent);
    }

    JsonNode whole = new ObjectMapper().readTree(records.jsonLines(in("large")).getFirst());
    assertArrayEquals(binary, whole.get("keyBase64").binaryValue());
    assertEquals(text, whole.get("value").asText());
    assertEquals("{\"key\":\"h1\",\"value\":null}", whole.get("headers").get(1).toString());
    assertEquals("{\"key\":\"h2999\",\"value\":\"\"}", whole.get("headers").get(2999).toString());

    assertEquals(Utils.toPositive(Utils.murmur2(binary)) % 7, resend("copies").partition());
    JsonNode copy = new ObjectMapper().readTree(records.jsonLines(in("copies")).getFirst());
    for (String field : List.of("keyBase64", "value", "headers")) {
      assertEquals(whole.get(field), copy.get(field), field);
    }
    assertEquals("MESSAGE_TOO_LARGE", refused(() -> resend("small")).reason());
  }

  private static AppendedRecord resend(String topic) {
    var from = new Location("large", 0, 0);
    var access = broker.controls().records();
    var to = Destinations.byKey(broker.controls().security(), topic);
    return value(access.resend(Caller.BROKER, from, to).join());
  }
}
