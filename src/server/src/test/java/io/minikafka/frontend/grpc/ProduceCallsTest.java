package io.minikafka.frontend.grpc;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static io.minikafka.frontend.grpc.LocalRecords.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JsonField;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceProduceResponse;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.caller.Caller;
import io.minikafka.cli.recordjson.RangeList;
import io.minikafka.record.Header;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Extended
class ProduceCallsTest {
  private static final String USER =
      "{\"type\":\"record\",\"name\":\"User\",\"fields\":[{\"name\":\"%s\",\"type\":\"string\"}]}";

  @TempDir static Path dir;
  private static FakeRegistry registry;
  private static EmbeddedBroker broker;
  private static LocalRecords records;
  private static ProduceCalls calls;

  @BeforeAll
  static void start() throws IOException {
    registry = new FakeRegistry();
    registry.register("places-value", "AVRO", USER.formatted("city"));
    registry.register(":.crm:users-value", "AVRO", USER.formatted("email"));
    registry.register(":.crm:users-key", "AVRO", "\"long\"");
    broker =
        EmbeddedBroker.start(
            dir, "schema-registry.url", registry.url(), "schema-registry.timeout-ms", "30000");
    records = new LocalRecords(broker);
    calls = new ProduceCalls(broker.controls(), Caller.BROKER);
  }

  @AfterAll
  static void stop() {
    broker.close();
    registry.close();
  }

  private static RecordServiceProduceResponse produce(RecordServiceProduceRequest.Builder request) {
    return value(calls.produce(request.build()).join());
  }

  private static JsonField json(String text) {
    return JsonField.newBuilder().setText(text).build();
  }

  private static List<FoundRecord> all(String topic) {
    return records.search(in(topic)).getRecordsList();
  }

  @Test
  void jsonIsEncodedAndPlainJsonGetsAWarning() {
    broker.createTopic("users", 1);
    var request = RecordServiceProduceRequest.newBuilder().setTopic("users").setKeyJson(json("7"));

    assertEquals(0, produce(request.setValueJson(json("{\"email\":\"a@b\"}"))).getWarningsCount());
    var refusal = refused(() -> produce(request.setValueJson(json("{\"city\":\"Oslo\"}"))));
    assertTrue(refusal.fields().get("value_json").contains("field city"), refusal::toString);

    FoundRecord stored = all("users").getLast();
    assertEquals(0, stored.getOffset());
    assertEquals("7", stored.getKey().getDecoded());
    assertEquals("{\"email\":\"a@b\"}", stored.getValue().getDecoded());

    request.getRecordBuilder().setValue(ByteString.copyFromUtf8("{}"));
    assertEquals("INVALID_REQUEST", refused(() -> produce(request)).reason());
    List<String> warnings =
        produce(request.clearValueJson().setValidateOnly(true)).getWarningsList();
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("'users-value'"), warnings::toString);
    request.getRecordBuilder().setValue(ByteString.copyFrom(framed(1, new byte[1])));
    assertEquals(0, produce(request).getWarningsCount());
  }

  @Test
  void aDeadLetterIsDecodedInTheContextOfItsTopic() {
    broker.createTopic("mixed-dlq", 1);
    byte[] value = framed(1, new byte[] {2, 'x'});
    records.append(
        "mixed-dlq",
        0,
        record(0, null, value, Header.of("__connect.errors.topic", utf8("users"))),
        record(0, null, value, Header.of("kafka_dlt-original-topic", utf8("places"))));

    assertEquals(
        List.of("{\"email\":\"x\"}", "{\"city\":\"x\"}"),
        all("mixed-dlq").stream().map(found -> found.getValue().getDecoded()).toList());
  }

  private static RecordServiceResendResponse resend(
      RecordServiceSearchRequest.Builder search, String topic, boolean validateOnly) {
    var request = RecordServiceResendRequest.newBuilder().setTopic(topic).setSearch(search);
    return value(calls.resend(request.setValidateOnly(validateOnly).build()).join());
  }

  @Test
  void matchesAreResentUnchangedAndOnlyOnceWithinTheirTopic() {
    broker.createTopic("retry", 2);
    Header[] headers = {
      Header.of("trace", utf8("a\r\n\tat b")),
      Header.of("offset", new byte[] {0, 0, -1}),
      new Header("none", Optional.empty())
    };
    for (int partition = 0; partition < 2; partition++) {
      records.append(
          "retry",
          partition,
          IntStream.range(0, 90)
              .mapToObj(i -> record(0, null, utf8((i % 3 == 0 ? "skip " : "match ") + i), headers))
              .toArray(NewRecord[]::new));
    }
    var search = in("retry").setValue(text("match"));
    assertTrue(resend(search, "retry", true).getSentCount() > 0);
    assertEquals(180, all("retry").size());

    List<Integer> counts = new ArrayList<>();
    do {
      var response = resend(search, "retry", false);
      counts.add(response.getSentCount());
      search.clearRanges().addAllRanges(response.getRemainingList());
    } while (search.getRangesCount() > 0);

    assertEquals(120, counts.stream().mapToInt(count -> count).sum());
    assertTrue(counts.stream().allMatch(count -> count <= 100), counts::toString);
    List<FoundRecord> matches =
        records.search(in("retry").setValue(text("match"))).getRecordsList();
    assertEquals(240, matches.size());
    for (int i = 0; i < matches.size(); i++) {
      FoundRecord original = matches.get(i / 120 * 120 + i % 60);
      assertEquals(original.getValue(), matches.get(i).getValue());
      assertEquals(original.getHeadersList(), matches.get(i).getHeadersList());
    }
  }

  @Test
  void aResendStopsBeforeARecordThatCannotBeSent() {
    broker.createTopic("dlq", 2);
    broker.createTopic("compacted", 1, "cleanup.policy", "compact");
    NewRecord keyed = record(0, utf8("k"), utf8("v"));
    records.append("dlq", 0, keyed, keyed, record(0, null, utf8("no key")), keyed);
    records.append("dlq", 1, keyed);

    var first = resend(in("dlq"), "compacted", false);

    assertEquals(2, first.getSentCount());
    assertEquals("0:2-4,1:0-1", RangeList.format(first.getRemainingList()));
    var rest = in("dlq").addAllRanges(first.getRemainingList());
    String message = refused(() -> resend(rest, "compacted", false)).message();
    assertTrue(message.startsWith("cannot resend offset 2 of partition 0"), message);
    assertEquals(2, all("compacted").size());

    assertEquals("UNKNOWN_TOPIC", refused(() -> resend(in("dlq"), "none", false)).reason());
    var newest = in("dlq").setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST);
    assertEquals("INVALID_REQUEST", refused(() -> resend(newest, "dlq", false)).reason());
  }
}
