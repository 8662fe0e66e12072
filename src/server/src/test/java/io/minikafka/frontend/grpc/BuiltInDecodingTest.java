package io.minikafka.frontend.grpc;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static io.minikafka.frontend.grpc.LocalRecords.in;
import static io.minikafka.frontend.grpc.LocalRecords.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.registry.Schema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Extended
class BuiltInDecodingTest {
  private static final byte[] ONE = {2};

  @Test
  void decodesOnlyVisibleSchemasAndLeavesOtherBytesAlone(@TempDir Path dir) throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "root");
    try (var broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            "security.enabled",
            "true",
            "security.admin-password-file",
            password.toString())) {
      var records = new LocalRecords(broker);
      broker.createTopic("numbers", 1);
      for (byte[] value : List.of(new byte[8], framed(1, new byte[3]), framed(9, ONE))) {
        records.append("numbers", 0, record(0, null, value));
      }
      var raw = search(broker, "admin", in("numbers").setSkipDecoding(true)).getRecordsList();
      assertEquals(raw, search(broker, "admin", in("numbers")).getRecordsList());

      register(broker, "orders-value", "total");
      register(broker, "salaries-value", "bonus");
      assertEquals(raw, search(broker, "admin", in("numbers")).getRecordsList());

      broker.createTopic("orders", 1);
      for (int id : List.of(1, 2, 9)) {
        records.append("orders", 0, record(0, null, framed(id, ONE)));
      }
      var foreign = search(broker, "admin", in("orders")).getRecords(1).getValue();
      assertEquals("{\"bonus\":1}", foreign.getDecoded(), foreign::toString);
      TestAcls.set(broker.controls().security(), "allow app read topic orders");
      var seen = search(broker, "app", in("orders"));
      assertEquals("{\"total\":1}", seen.getRecords(0).getValue().getDecoded());
      assertFalse(seen.toString().contains("bonus"));
      assertEquals(
          seen.getRecords(2).getValue().getDecodeError().replace("id 9", "id 2"),
          seen.getRecords(1).getValue().getDecodeError());
    }
  }

  private static RecordServiceSearchResponse search(
      EmbeddedBroker broker, String user, RecordServiceSearchRequest.Builder request) {
    return LocalRecords.merge(
        LocalRecords.start(
            broker.controls().records(), new Caller(1, user, "", "127.0.0.1"), request));
  }

  private static void register(EmbeddedBroker broker, String subject, String field) {
    String text =
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}"
            .formatted(field);
    broker
        .controls()
        .registry()
        .orElseThrow()
        .write(
            SubjectAccess.ALL,
            0,
            writes -> writes.register(subject, new Schema(SchemaType.AVRO, text, List.of()), false))
        .join();
  }
}
