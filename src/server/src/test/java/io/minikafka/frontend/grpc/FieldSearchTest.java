package io.minikafka.frontend.grpc;

import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_HEX;
import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_INT32;
import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_INT64;
import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_JSON;
import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_TEXT;
import static io.minikafka.admin.v1.FieldFormat.FIELD_FORMAT_UUID;
import static io.minikafka.broker.schema.FakeRegistry.framed;
import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.offsets;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.FoundColumn;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.record.Header;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Searches that see keys and values as they are shown: escapes, formats, filters and columns. */
@Timeout(60)
@Extended
class FieldSearchTest {
  private static final String ID = "01020304-0506-0708-090a-0b0c0d0e0f10";

  @TempDir static Path data;
  private static FakeRegistry registry;
  private static EmbeddedBroker broker;
  private static LocalRecords records;

  @BeforeAll
  static void start() throws IOException {
    registry = new FakeRegistry();
    broker = EmbeddedBroker.start(data, "schema-registry.url", registry.url());
    records = new LocalRecords(broker);
  }

  @AfterAll
  static void stop() {
    broker.close();
    registry.close();
  }

  private static void create(String topic, byte[]... values) {
    broker.createTopic(topic, 1);
    records.append(
        topic, 0, Stream.of(values).map(value -> record(0, null, value)).toArray(NewRecord[]::new));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace("-", ""));
  }

  private static void assertFinds(RecordServiceSearchRequest.Builder request, int... offsets) {
    assertEquals(
        IntStream.of(offsets).asLongStream().boxed().toList(),
        offsets(records.search(request)),
        request::toString);
  }

  private static List<String> leftOut(RecordServiceSearchResponse response) {
    return response.getProgress().getUnevaluatedList().stream()
        .map(UnevaluatedRecords::getMessage)
        .toList();
  }

  @Test
  void escapedJsonIsFoundByItsLetters() {
    String python = "{\"name\": \"M\\u00fcller\", \"mood\": \"\\ud83d\\ude00\"}";
    create(
        "escaped",
        utf8(python),
        utf8("{\"name\": \"\\u5C71\\u7530\", \"url\": \"http:\\/\\/shop\\/a\"}"),
        utf8("{\"name\": \"Müller\", \"order\": 7530}"),
        utf8("{\"path\": \"M\\\\u00fcller\"}"),
        utf8("not JSON: M\\u00fcller"));

    assertFinds(in("escaped").setValue(text("Müller")), 0, 2);
    assertFinds(in("escaped").setAnywhere(text("MÜLLER").setIgnoreCase(true)), 0, 2);
    assertFinds(in("escaped").setValue(Match.newBuilder().setRegex("\"M.ller\"")), 0, 2);
    assertFinds(in("escaped").setValue(text("山田")), 1);
    assertFinds(in("escaped").setValue(text("😀")), 0);
    assertFinds(in("escaped").setValue(text("//shop/a")), 1);
    assertFinds(in("escaped").setValue(text("7530")), 2);
    assertFinds(in("escaped").setValue(text("M\\u00fcller")), 0, 4);
    assertFinds(in("escaped").setValue(Match.newBuilder().setRegex("\\\\u5C")), 1);
    assertFinds(in("escaped").setValue(text("Müller")).setValueFormat(FIELD_FORMAT_TEXT), 2);
    assertEquals(python, records.search(in("escaped")).getRecords(0).getValue().getText());
  }

  @Test
  void formatsDecodeForResultsAndConditionsAndNameAWrongLength() throws IOException {
    create("binary", hex("0000000000000111"), hex("ffffffff"), hex(ID), utf8(ID), null);

    var longs = records.search(in("binary").setValueFormat(FIELD_FORMAT_INT64));
    assertEquals("273", longs.getRecords(0).getValue().getDecoded());
    assertEquals(
        "it has 4 bytes, but a 64-bit integer has 8",
        longs.getRecords(1).getValue().getDecodeError());
    assertFalse(longs.getRecords(4).hasValue());
    assertFinds(in("binary").setValueFormat(FIELD_FORMAT_INT64).setAnywhere(text("273")), 0);
    assertFinds(in("binary").setValueFormat(FIELD_FORMAT_INT32).setFilter("value == -1"), 1);
    var uuids = in("binary").setValueFormat(FIELD_FORMAT_UUID);
    assertFinds(uuids.clone().setValue(text(ID).setWhole(true)), 2, 3);
    assertFinds(in("binary").setValueFormat(FIELD_FORMAT_HEX).setAnywhere(text("FF ff")), 1);
    assertEquals(records.jsonLines(uuids), records.jsonLines(uuids.clone().setMaxPayloadBytes(1)));

    assertEquals(
        List.of(
            "left out 3 records in another format, first at partition 0, offset 1:"
                + " value: it has 4 bytes, but a 64-bit integer has 8"),
        leftOut(
            records.search(
                in("binary").setValueFormat(FIELD_FORMAT_INT64).setFilter("value == 1"))));
    assertEquals(
        "it is not JSON",
        records
            .search(in("binary").setValueFormat(FIELD_FORMAT_JSON))
            .getRecords(3)
            .getValue()
            .getDecodeError());
    assertEquals(
        "it is not UTF-8 text",
        records
            .search(in("binary").setValueFormat(FIELD_FORMAT_TEXT))
            .getRecords(1)
            .getValue()
            .getDecodeError());
  }

  @Test
  void filterReadsJsonAndDecodedRecordsAndReportsTheRest() {
    registry.put(
        "schemas/ids/1",
        "AVRO",
        """
        {"type":"record","name":"Order","fields":[{"name":"customer","type":
          {"type":"record","name":"Customer","fields":[{"name":"id","type":"long"}]}}]}\
        """);
    create(
        "mixed",
        utf8("{\"customer\":{\"id\":273}}"),
        utf8("{\"customer\":{\"id\":274}}"),
        framed(1, hex("a204")),
        utf8("{\"customer\":{\"id\":\"273\"}}"),
        utf8("{\"guest\":true}"),
        null,
        utf8("{\"customer\":{\"id\":273}"),
        utf8("plain"),
        framed(99, hex("a204")),
        utf8("{\"customer\":{\"id\":\"none\"}}"));

    var found = records.search(in("mixed").setFilter("value.customer.id == 273"));

    assertEquals(List.of(0L, 2L, 3L), offsets(found));
    assertEquals(
        List.of(
            "left out 2 records with a missing field, first at partition 0, offset 4:"
                + " there is no field 'customer'",
            "left out 2 records in another format, first at partition 0, offset 6:"
                + " the value is not JSON",
            "left out 1 record that could not be decoded, first at partition 0, offset 8:"
                + " value: the schema registry has no schema with id 99",
            "left out 1 record for which the filter failed, first at partition 0, offset 9:"
                + " cannot compare a string with a number"),
        leftOut(found));
  }

  @Test
  void backwardSearchCountsEachRecordOnce() {
    broker.createTopic("backward", 1);
    for (int batch = 0; batch < 10; batch++) {
      records.append(
          "backward",
          0,
          IntStream.range(0, 100)
              .mapToObj(i -> record(0, null, utf8(i % 10 == 0 ? "{}" : "{\"a\":1}")))
              .toArray(NewRecord[]::new));
    }

    var found =
        records.search(
            in("backward")
                .setFilter("value.a == 1")
                .setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST));

    assertEquals(900, found.getRecordsCount());
    assertEquals(100, found.getProgress().getUnevaluated(0).getCount());
  }

  @Test
  void columnsHoldTheirResultsOrSayWhyNot() {
    broker.createTopic("columns", 1);
    String order =
        "{\"name\":\"M\\u00fcller\",\"tags\":[1,\"a\"],\"note\":\"" + "é".repeat(99) + "\"}";
    records.append("columns", 0, record(0, null, utf8(order), Header.of("via", utf8("web"))));
    List<String> columns =
        List.of("value.name", "value.tags", "headers.via", "value.none", "key < 1", "value.note");

    FoundRecord found =
        records
            .search(
                in("columns")
                    .addAllColumns(columns)
                    .setMaxPayloadBytes(6 * 11)
                    .setOrder(SearchOrder.SEARCH_ORDER_OLDEST_FIRST))
            .getRecords(0);

    assertEquals(
        List.of(
            FoundColumn.newBuilder().setText("Müller").build(),
            FoundColumn.newBuilder().setText("[1,\"a\"]").setJson(true).build(),
            FoundColumn.newBuilder().setText("web").build(),
            FoundColumn.getDefaultInstance(),
            FoundColumn.newBuilder().setError("cannot compare null with a number").build(),
            FoundColumn.newBuilder().setText("ééééé").setTruncated(true).build()),
        found.getColumnsList());
  }

  @Test
  void invalidExpressionsAndFormatsAreAllNamed() {
    var request = in("any").setFilter("value.id = 1").addColumns("name").setKeyFormatValue(99);

    var fields = refused(() -> records.search(request)).fields();

    assertEquals(Set.of("filter", "columns", "key_format"), fields.keySet());
    assertTrue(fields.get("columns").startsWith("column 'name' is invalid"), fields::toString);
    var tooMany = in("any").addAllColumns(Collections.nCopies(11, "key"));
    assertEquals(Set.of("columns"), refused(() -> records.search(tooMany)).fields().keySet());
  }
}
