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
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordered searches and resends do not read a stored batch again for each of its records. */
@Timeout(120)
class BatchReadsTest {
  @TempDir static Path data;
  private static EmbeddedBroker broker;
  private static LocalRecords records;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(data);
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
        bytesReadBy(
            () ->
                assertEquals(all.reversed(), find(in(topic).setOrder(SEARCH_ORDER_NEWEST_FIRST))));
    long oldest =
        bytesReadBy(() -> assertEquals(all, find(in(topic).setOrder(SEARCH_ORDER_OLDEST_FIRST))));

    // Reads start small, and a slow step makes them small again.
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
    var calls = new ProduceCalls(broker.controls(), Caller.BROKER);
    var request = RecordServiceResendRequest.newBuilder().setTopic("retry").setSearch(in("failed"));
    long onePass = bytesReadBy(() -> find(in("failed")));

    long resend =
        bytesReadBy(
            () -> assertEquals(100, value(calls.resend(request.build()).join()).getSentCount()));

    assertTrue(resend < 3 * onePass, () -> resend / onePass + " passes");
    assertEquals(
        find(in("failed")).stream().map(FoundRecord::getValue).toList(),
        find(in("retry")).stream().map(FoundRecord::getValue).toList());
  }
}
