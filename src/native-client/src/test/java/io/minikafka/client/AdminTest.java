package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.protocol.Api;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class AdminTest {
  @Test
  void aTopicIsCreatedWithItsSettingsAndDescribed() throws Exception {
    try (FakeServer server = new FakeServer();
        Admin admin = Admin.open(server.client().build())) {

      TopicDescription created = admin.createTopic("t", 3, Map.of("retention.ms", "5"));

      assertEquals(Optional.of(created), admin.topic("t"));
      assertEquals(List.of(created), admin.topics());
      assertEquals(Optional.empty(), admin.topic("u"));
      CreateTopic.Request request =
          server.received(Api.CREATE_TOPIC).getFirst().as(CreateTopic.Request.class);
      assertEquals(List.of(new CreateTopic.Setting("retention.ms", "5")), request.settings());
    }
  }

  @Test
  void validatingCreatesNothing() throws Exception {
    try (FakeServer server = new FakeServer();
        Admin admin = Admin.open(server.client().build())) {

      admin.validateTopic("t", 3, Map.of());

      assertEquals(Optional.empty(), admin.topic("t"));
    }
  }

  @Test
  void aRefusalCarriesTheServersErrorAndMessage() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        Admin admin = Admin.open(server.client().build())) {

      ServerException e =
          assertThrows(ServerException.class, () -> admin.createTopic("t", 1, Map.of()));

      assertEquals(ErrorCode.TOPIC_EXISTS, e.error());
      assertEquals("TOPIC_EXISTS: t exists", e.getMessage());
    }
  }

  @Test
  void aServerThatCannotBeReachedIsNamed() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    try (Admin admin = Admin.open(server.client().outageMs(0).build())) {

      assertThrows(ConnectionException.class, admin::server);
    }
  }
}
