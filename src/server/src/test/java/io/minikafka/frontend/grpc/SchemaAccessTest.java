package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.minikafka.admin.v1.JsonField;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaSubject;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.GrpcRules;
import io.minikafka.registry.Schema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class SchemaAccessTest {
  private static final List<String> SUBJECTS =
      List.of(":.crm:orders-key", "orders-value", "salaries-value", "shop.Order", "-value");

  /** The requests that can name a subject. */
  private static final List<Function<String, Message>> REQUESTS =
      List.of(
          name -> SchemaServiceDescribeRequest.newBuilder().setSubject(name).build(),
          name ->
              SchemaServiceEncodeRequest.newBuilder()
                  .setTopic("orders")
                  .setSchema(selector(name))
                  .build(),
          name ->
              RecordServiceProduceRequest.newBuilder()
                  .setTopic("orders")
                  .setKeyJson(JsonField.newBuilder().setSchema(selector(name)))
                  .build());

  private static SchemaSelector selector(String subject) {
    return SchemaSelector.newBuilder().setSubject(subject).build();
  }

  @Test
  void aHiddenSchemaIdLooksLikeAnUnknownOne(@TempDir Path dir) throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "root");
    try (var registry = new FakeRegistry();
        var broker =
            EmbeddedBroker.start(
                dir.resolve("data"),
                "security.enabled",
                "true",
                "security.admin-password-file",
                password.toString(),
                "schema-registry.url",
                registry.url(),
                "schema-registry.timeout-ms",
                "30000")) {
      String schema =
          "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}";
      registry.register("orders-value", "AVRO", schema.formatted("total"));
      registry.register("salaries-value", "AVRO", schema.formatted("bonus"));
      TestAcls.set(
          broker.controls().security(),
          "allow app write topic orders",
          "allow app read topic orders",
          "allow ops describe cluster kafka-cluster");
      var app = new ProduceCalls(broker.controls(), new Caller(1, "app", "", "127.0.0.1"));
      var ops = new ProduceCalls(broker.controls(), new Caller(2, "ops", "", "127.0.0.1"));

      for (FakeRegistry.Product product : FakeRegistry.Product.values()) {
        registry.product = product;
        for (boolean inHeader : List.of(false, true)) {
          assertEquals(
              refusal(app, 9, inHeader).replace("id 9", "id 2"), refusal(app, 2, inHeader));
          assertTrue(refusal(app, 1, inHeader).contains("total"));
          assertTrue(refusal(ops, 2, inHeader).contains("bonus"));
        }
      }
    }
  }

  private static String refusal(ProduceCalls calls, int schemaId, boolean inHeader) {
    ByteString id = ByteString.copyFrom(FakeRegistry.framed(schemaId));
    var request = RecordServiceProduceRequest.newBuilder().setTopic("orders");
    request.getValueJsonBuilder().setText("{}");
    if (inHeader) {
      request.getRecordBuilder().addHeadersBuilder().setKey("__value_schema_id").setValue(id);
    } else {
      request.getValueJsonBuilder().getSchemaBuilder().setSameAs(id);
    }
    return calls.produce(request.build()).join().toString();
  }

  @Test
  void aSubjectIsVisibleThroughItsTopicOrTheCluster(@TempDir Path dir) throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "root");
    try (var broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            "security.enabled",
            "true",
            "security.admin-password-file",
            password.toString(),
            "schema-registry.url",
            "http://127.0.0.1:1")) {
      Security security = broker.controls().security();
      TestAcls.set(
          security,
          "allow app write topic orders",
          "allow ops write topic orders",
          "allow ops describe cluster kafka-cluster");

      for (var user : Map.of("app", SUBJECTS.subList(0, 2), "ops", SUBJECTS).entrySet()) {
        Access access = security.access(new Caller(1, user.getKey(), "", "127.0.0.1"));
        assertEquals(
            user.getValue(),
            SchemaGrpcService.visible(SUBJECTS, access, broker.controls())
                .getSubjectsList()
                .stream()
                .map(SchemaSubject::getName)
                .toList());
        var rules = new GrpcRules(access, broker.controls());
        for (Function<String, Message> request : REQUESTS) {
          assertEquals(
              user.getValue(),
              SUBJECTS.stream().filter(name -> rules.allows(request.apply(name))).toList());
        }
      }
    }
  }

  @Test
  void theListOfSubjectsHasTheirFormatVersionAndLevel(@TempDir Path dir) {
    try (var broker = EmbeddedBroker.start(dir)) {
      for (String text : List.of("{\"type\":\"integer\"}", "{}")) {
        var schema = new Schema(SchemaType.JSON, text, List.of());
        broker
            .controls()
            .registry()
            .orElseThrow()
            .write(SubjectAccess.ALL, 0, writes -> writes.register("s", schema, false))
            .join();
      }
      assertEquals(
          SchemaSubject.newBuilder()
              .setName("s")
              .setType("JSON")
              .setVersion(2)
              .setCompatibility("BACKWARD")
              .build(),
          SchemaGrpcService.visible(List.of("s"), Access.UNRESTRICTED, broker.controls())
              .getSubjects(0));
    }
  }
}
