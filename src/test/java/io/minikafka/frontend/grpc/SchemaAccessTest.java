package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.minikafka.Caller;
import io.minikafka.admin.v1.JsonField;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaSubject;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.security.Access;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void aSubjectIsVisibleThroughItsTopicOrTheCluster(@TempDir Path dir) throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "root");
    try (var broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            "security.enabled",
            "true",
            "security.admin-password-file",
            password.toString())) {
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
            SchemaGrpcService.visible(SUBJECTS, access).getSubjectsList().stream()
                .map(SchemaSubject::getName)
                .toList());
        var rules = new GrpcRules(access, broker.controls());
        for (Function<String, Message> request : REQUESTS) {
          assertEquals(
              user.getValue(),
              SUBJECTS.stream()
                  .filter(name -> rules.check(request.apply(name)).isEmpty())
                  .toList());
        }
      }
    }
  }
}
