package io.minikafka.frontend.grpc;

import static io.minikafka.admin.v1.SearchOrder.SEARCH_ORDER_NEWEST_FIRST;
import static io.minikafka.admin.v1.SearchOrder.SEARCH_ORDER_OLDEST_FIRST;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static io.minikafka.frontend.grpc.LocalRecords.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.Timestamps;
import io.minikafka.PartitionId;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.caller.Caller;
import io.minikafka.log.file.LogFiles;
import io.minikafka.serde.ClientHash;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches and resends do not read a stored batch again for each of its records. */
@Timeout(120)
@Extended
class BatchReadsTest {
  @TempDir static Path data;
  private static EmbeddedBroker broker;
  private static LocalRecords records;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.startWithUntimedSearches(data);
    records = new LocalRecords(broker);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Writes batches of up to 1 MB. The timestamps are 0, 1, 2 and so on. */
  private static void fill(
      String topic, int partitions, String codec, int count, IntUnaryOperator valueBytes) {
    broker.createTopic(topic, partitions, "retention.ms", "-1");
    var random = new Random(1);
    try (var producer =
        broker.producer("compression.type", codec, "batch.size", "1000000", "linger.ms", "60000")) {
      for (int i = 0; i < count; i++) {
        byte[] bytes = new byte[valueBytes.applyAsInt(i) / 2];
        random.nextBytes(bytes);
        byte[] value = utf8(HexFormat.of().formatHex(bytes));
        int partition = random.nextInt(partitions);
        var _ =
            producer.send(new ProducerRecord<>(topic, partition, (long) i, utf8("k" + i), value));
      }
    }
  }

  private static List<FoundRecord> find(RecordServiceSearchRequest.Builder search) {
    return records.search(search).getRecordsList();
  }

  private static long bytesReadBy(Runnable action) {
    long before = broker.readBytes();
    action.run();
    return broker.readBytes() - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void orderedSearchReadsABatchForManyResults(String codec) {
    String topic = "ordered-" + codec;
    fill(topic, 1, codec, 4_000, _ -> 100);
    List<FoundRecord> all = find(in(topic));
    long onePass = bytesReadBy(() -> find(in(topic)));

    long newest =
        bytesReadBy(() ->
            assertEquals(all.reversed(), find(in(topic).setOrder(SEARCH_ORDER_NEWEST_FIRST))));
    long oldest =
        bytesReadBy(() -> assertEquals(all, find(in(topic).setOrder(SEARCH_ORDER_OLDEST_FIRST))));

    // Reads start small.
    assertTrue(newest < 10 * onePass, () -> newest / onePass + " passes");
    assertTrue(oldest < 10 * onePass, () -> oldest / onePass + " passes");
  }

  @Test
  void orderedResultsAreExactWhenTheyExceedTheMemoryForReadingAhead() {
    fill("mixed", 3, "lz4", 1_500, i -> i / 250 % 2 == 0 ? 10 : 30_000);
    for (String key : List.of("k", "7")) {
      var search = in("mixed").setKey(text(key)).setMaxPayloadBytes(64 << 10);
      List<FoundRecord> all =
          find(search).stream()
              .sorted(Comparator.comparing(FoundRecord::getTimestamp, Timestamps.comparator()))
              .toList();

      assertEquals(all, find(search.setOrder(SEARCH_ORDER_OLDEST_FIRST)));
      assertEquals(all.reversed(), find(search.setOrder(SEARCH_ORDER_NEWEST_FIRST)));
      assertEquals(all.reversed().subList(0, 77), find(search.setMaxRecords(77)));
    }
  }

  @Test
  void resendReadsABatchOnceToSearchAndOnceToCopy() {
    fill("failed", 1, "gzip", 100, _ -> 2_000);
    broker.createTopic("retry", 1);
    long onePass = bytesReadBy(() -> find(in("failed")));

    long resend =
        bytesReadBy(() -> assertEquals(100, resend(in("failed"), "retry").getSentCount()));

    assertTrue(resend < 3 * onePass, () -> resend / onePass + " passes");
    assertEquals(
        find(in("failed")).stream().map(FoundRecord::getValue).toList(),
        find(in("retry")).stream().map(FoundRecord::getValue).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void forwardSearchReadsABatchForManyResponses(String codec) {
    String topic = "forward-" + codec;
    fill(topic, 1, codec, 4_000, _ -> 100);
    long onePass = bytesReadBy(() -> find(in(topic).setKey(text("absent"))));
    List<RecordServiceSearchResponse> pages = new ArrayList<>();

    long read = bytesReadBy(() -> records.start(in(topic)).forEachRemaining(pages::add));

    assertTrue(read < 6 * onePass, () -> read / onePass + " passes");
    long count = 0;
    for (RecordServiceSearchResponse page : pages) {
      assertTrue(page.getRecordsCount() < 300, "the responses stay small");
      for (FoundRecord found : page.getRecordsList()) {
        assertEquals(count++, found.getOffset());
      }
      assertEquals(count, page.getProgress().getMatchedRecords());
    }
    assertEquals(4_000, count);
  }

  @Test
  void aSearchThatReachesALimitReturnsWhatItHolds() {
    fill("limited", 1, "none", 12_000, _ -> 200);
    for (var search :
        List.of(in("limited").setMaxRecords(1_234), in("limited").setMaxScannedBytes(1))) {
      RecordServiceSearchResponse found = records.search(search);

      long next = found.getRemaining(0).getFromOffset();
      assertEquals(LongStream.range(0, next).boxed().toList(), LocalRecords.offsets(found));
    }
  }

  @Test
  void resendCopiesManyRecordsPerCallInFewBatches() {
    fill("many", 1, "zstd", 3_000, _ -> 100);
    broker.createTopic("copies", 3, "max.message.bytes", "20000");
    long onePass = bytesReadBy(() -> find(in("many").setKey(text("absent"))));
    var batches = broker.metrics().get("minikafka.produced.batches");
    double batchesBefore = batches.meter().measure().iterator().next().getValue();

    long read =
        bytesReadBy(() -> {
          var search = in("many").setMaxRecords(3_000);
          var response = resend(search, "copies");
          assertTrue(response.getSentCount() > 100, response::toString);
          while (response.getRemainingCount() > 0) {
            search.clearRanges().addAllRanges(response.getRemainingList());
            response = resend(search, "copies");
          }
        });

    assertTrue(read < 10 * onePass, () -> read / onePass + " passes");
    double written = batches.meter().measure().iterator().next().getValue() - batchesBefore;
    assertTrue(written < 100, () -> written + " batches");
    var expected =
        find(in("many")).stream().sorted(Comparator.comparingInt(it -> partition(it, 3)));
    assertEquals(
        expected.map(it -> List.of(partition(it, 3), it.getKey(), it.getValue())).toList(),
        find(in("copies")).stream()
            .map(it -> List.of(it.getPartition(), it.getKey(), it.getValue()))
            .toList());
  }

  @Test
  void joinedCopiesEndBeforeTheFirstOneForAnOfflinePartition(@TempDir Path directory) {
    try (var other = EmbeddedBroker.start(directory)) {
      UUID id = other.createTopic("to", 2);
      other.createTopic("from", 1);
      var local = new LocalRecords(other);
      local.append("to", 1, keyedFor(1));
      local.append("to", 0, keyedFor(0));
      local.append("from", 0, keyedFor(0), keyedFor(0), keyedFor(1), keyedFor(0));
      other.stop();
      other.failToOpen(LogFiles.log(LogFiles.partition(directory, new PartitionId(id, 1)), 0));
      other.restart();
      var request = RecordServiceResendRequest.newBuilder().setTopic("to").setSearch(in("from"));

      var response =
          value(new ProduceCalls(other.controls(), Caller.BROKER).resend(request.build()).join());

      assertEquals(2, response.getSentCount());
      assertEquals(2, response.getRemaining(0).getFromOffset());
    }
  }

  @Test
  void distantRecordsArePickedWithoutTheirNeighbors() {
    broker.createTopic("scattered", 1);
    NewRecord filler = LocalRecords.record(0, null, new byte[150]);
    for (int i = 0; i < 100; i++) {
      records.append("scattered", 0, Collections.nCopies(100, filler).toArray(NewRecord[]::new));
    }
    var target = value(new Locator(broker.data().topics()).locate("scattered", 0));
    List<Long> wanted =
        LongStream.range(0, 40).map(i -> i / 2 * 500 + i % 2 * 200).boxed().toList();
    List<Long> visited = new ArrayList<>();

    long read =
        bytesReadBy(() ->
            new RecordScan(target, () -> 0)
                .pick(new TreeSet<>(wanted), record -> visited.add(record.offset())));

    assertEquals(wanted, visited);
    // The log walks from its index to the record.
    assertTrue(read < wanted.size() * (12L << 10), () -> read / wanted.size() + " bytes each");
  }

  /** A record whose key belongs to this one of two partitions. */
  private static NewRecord keyedFor(int partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> utf8("k" + i))
        .filter(key -> ClientHash.MURMUR2.partition(key, 2) == partition)
        .map(key -> LocalRecords.record(0, key, utf8("v")))
        .findFirst()
        .orElseThrow();
  }

  private static int partition(FoundRecord record, int partitions) {
    return ClientHash.MURMUR2.partition(utf8("k" + record.getOffset()), partitions);
  }

  private static RecordServiceResendResponse resend(
      RecordServiceSearchRequest.Builder search, String to) {
    var request = RecordServiceResendRequest.newBuilder().setTopic(to).setSearch(search).build();
    return value(new ProduceCalls(broker.controls(), Caller.BROKER).resend(request).join());
  }
}
