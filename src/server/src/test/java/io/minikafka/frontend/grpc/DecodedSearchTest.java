package io.minikafka.frontend.grpc;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.offsets;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static io.minikafka.frontend.grpc.LocalRecords.text;
import static io.minikafka.frontend.grpc.LocalRecords.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.process.StartRefused;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.record.Header;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Extended
class DecodedSearchTest {
  private static final String GUID = "01020304-0506-0708-090a-0b0c0d0e0f10";
  private static final String COUNT =
      "{\"type\":\"record\",\"name\":\"Count\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}]}";

  @TempDir Path dir;

  @Test
  void conditionsMatchTheDecodedJson() throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "sesame\n");
    try (var registry = new FakeRegistry();
        var broker =
            EmbeddedBroker.start(
                dir.resolve("data"),
                "schema-registry.url",
                registry.url(),
                "schema-registry.user",
                "ada",
                "schema-registry.password-file",
                password.toString())) {
      registry.authorization = "Basic " + Base64.getEncoder().encodeToString(utf8("ada:sesame"));
      registry.put("schemas/ids/1", "AVRO", "\"string\"");
      registry.put("schemas/ids/2", "AVRO", COUNT);
      registry.put("schemas/guids/" + GUID, "AVRO", COUNT);
      var records = new LocalRecords(broker);
      broker.createTopic("t", 1);
      byte[] fortyTwo = {84};
      byte[] guid = HexFormat.of().parseHex("01" + GUID.replace("-", ""));
      records.append(
          "t",
          0,
          record(0, null, utf8("plain 42")),
          record(0, framed(1, new byte[] {6}, utf8("ada")), framed(2, fortyTwo)),
          record(0, null, fortyTwo, Header.of("__value_schema_id", guid)),
          record(0, null, framed(99, utf8("42"))),
          record(0, null, framed(2, new byte[] {2})));

      var found = records.search(in("t").setValue(text("42")));
      assertEquals(List.of(0L, 1L, 2L, 3L), offsets(found));
      assertEquals(5, found.getProgress().getScannedRecords());
      assertEquals("{\"n\":42}", found.getRecords(1).getValue().getDecoded());
      assertEquals("Avro Count, id 2", found.getRecords(1).getValue().getSchema());
      assertEquals("{\"n\":42}", found.getRecords(2).getValue().getDecoded());
      assertEquals(
          "the schema registry has no schema with id 99",
          found.getRecords(3).getValue().getDecodeError());
      assertEquals(1, found.getProgress().getUndecodedCount());
      assertEquals(
          List.of(1L), offsets(records.search(in("t").setKey(text("ada").setWhole(true)))));
      assertEquals(
          List.of(0L, 3L),
          offsets(records.search(in("t").setValue(text("42")).setSkipDecoding(true))));
      assertEquals(records.jsonLines(in("t")), records.jsonLines(in("t").setMaxPayloadBytes(1)));
      assertTrue(
          records
              .jsonLines(in("t"))
              .get(1)
              .endsWith("\"decodedKey\":\"ada\",\"decodedValue\":{\"n\":42}}"));
      assertEquals(5, registry.requests.size());
    }
  }

  @Test
  void credentialsInTheUrlAreRefusedWithoutBeingQuoted() {
    var refusal =
        assertThrows(
            StartRefused.class,
            () -> EmbeddedBroker.start(dir, "schema-registry.url", "http://ada:sesame@127.0.0.1"));

    assertTrue(refusal.getMessage().contains("password-file"), refusal.getMessage());
    assertFalse(refusal.getMessage().contains("sesame"));
  }
}
