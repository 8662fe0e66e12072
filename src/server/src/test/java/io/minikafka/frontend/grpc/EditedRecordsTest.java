package io.minikafka.frontend.grpc;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static io.minikafka.frontend.grpc.LocalRecords.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.caller.Caller;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An edit keeps what the decoded JSON cannot show, or warns. */
@Timeout(120)
@Extended
class EditedRecordsTest {
  private static final int PROTOBUF = 1;
  private static final int AVRO = 2;

  @TempDir static Path dir;
  private static FakeRegistry registry;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() throws IOException {
    registry = new FakeRegistry();
    registry.register(
        "a",
        "PROTOBUF",
        """
        syntax = "proto2";
        import "google/protobuf/any.proto";
        message M {
          enum E { A = 1; }
          optional int32 n = 1; optional M one = 2; repeated M many = 3; map<string, M> named = 4;
          optional google.protobuf.Any any = 5; optional string text = 6; optional E e = 7;
          oneof choice { int32 x = 8; int32 y = 9; }
          repeated E es = 10;
        }
        """);
    registry.register(
        "b",
        "AVRO",
        """
        {"type":"record","name":"R","fields":[{"name":"n","type":"int"},{"name":"text","type":"string"},
          {"name":"more","type":["null",{"type":"array","items":"R"},{"type":"map","values":"R"},
            {"type":"string","logicalType":"uuid"}]}]}
        """);
    broker =
        EmbeddedBroker.start(
            dir, "schema-registry.url", registry.url(), "schema-registry.timeout-ms", "30000");
    broker.createTopic("t", 1);
  }

  @AfterAll
  static void stop() {
    broker.close();
    registry.close();
  }

  /** Each line has the stored payload, a part of its JSON, the replacement, and the result. */
  private static void assertEdits(int schemaId, String table) {
    var records = new LocalRecords(broker);
    byte[] indexes = new byte[schemaId == PROTOBUF ? 1 : 0];
    for (String line : table.lines().toList()) {
      String[] row = line.split(" \\| ", -1);
      byte[] stored = framed(schemaId, indexes, HexFormat.of().parseHex(row[0].replace(" ", "")));
      records.append("t", 0, record(0, null, stored));
      String json = records.search(in("t")).getRecordsList().getLast().getValue().getDecoded();
      assertTrue(json.contains(row[1]), line + "\n" + json);
      var request = RecordServiceProduceRequest.newBuilder().setTopic("t");
      request
          .getValueJsonBuilder()
          .setText(json.replace(row[1], row[2]))
          .setOriginal(ByteString.copyFrom(stored))
          .getSchemaBuilder()
          .setSameAs(ByteString.copyFrom(stored));

      var response =
          value(new ProduceCalls(broker.controls(), Caller.BROKER).produce(request.build()).join());

      ByteString copy =
          FoundRecords.bytes(records.search(in("t")).getRecordsList().getLast().getValue());
      String payload = HexFormat.of().formatHex(copy.substring(5 + indexes.length).toByteArray());
      assertEquals(
          row[3].replace(" ", ""), response.getWarningsCount() > 0 ? "warning" : payload, line);
    }
  }

  /** 78 begins field 15, which the schema lacks. */
  @Test
  void protobufKeepsUnknownFieldsAtEveryLevel() {
    assertEdits(
        PROTOBUF,
        """
        0801 7807 | "n":1 | "n":2 | 0802 7807
        0801 7807 | "n":1 | "n":null | 7807
        1204 0801 7807 | "n":1 | "n":2 | 1204 0802 7807
        1a04 0801 7807 1a04 0803 7808 | "n":1 | "n":2 | 1a04 0802 7807 1a04 0803 7808
        1a04 0801 7807 | {"n":1 | {},{"n":1 | 1a00 1a04 0801 7807
        1a04 0801 7807 1a04 0803 7808 | {"n":1,"many":[],"named":{},"es":[]}, |  | 1a04 0803 7808
        1a04 0801 7807 | {"n":1 | {},{"n":2 | warning
        1a02 0801 | {"n":1 | {},{"n":2 | 1a00 1a02 0802
        2209 0a0161 1204 0801 7807 | "a":{"n":1 | "b":{},"a":{"n":2 | 2205 0a0162 1200 2209 0a0161 1204 0802 7807
        2209 0a0161 1204 0801 7807 | "a" | "b" | warning
        2a0b 0a03612f4d 1204 0801 7807 | "n":1 | "n":2 | 2a0b 0a03612f4d 1204 0802 7807
        0801 3201fc 3809 | "n":1 | "n":2 | 0802 3201fc 3809
        0801 3809 | "n":1 | "e":"A" | 3801
        4001 7807 | "x" | "y" | 4801 7807
        0801 7807 | "n" | "y" | warning
        5009 | "es":[] | "es":["A"] | warning
        """);
  }

  /** The byte fc is not UTF-8. */
  @Test
  void avroKeepsValuesThatItsSchemaDoesNotAllow() {
    assertEdits(
        AVRO,
        """
        02 02fc 00 | "n":1 | "n":2 | 04 02fc 00
        02 00 06 0278 | "n":1 | "n":2 | 04 00 06 0278
        00 00 02 02 0202fc00 00 | "n":1 | "n":2 | 00 00 02 02 0402fc00 00
        00 00 04 02 0261 0202fc00 00 | "n":1 | "n":2 | 00 00 04 02 0261 0402fc00 00
        02 00 02 0106 000000 00 | "n":1 | "n":2 | 04 00 02 0106 000000 00
        02 02fc 00 | null | [] | 02 02fc 02 00
        02 02fc 00 | "text":" | "text":"a | warning
        """);
  }
}
