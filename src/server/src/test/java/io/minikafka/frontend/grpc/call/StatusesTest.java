package io.minikafka.frontend.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.result.Refusal;
import io.minikafka.suite.Extended;
import io.minikafka.topic.SettingKey;
import org.junit.jupiter.api.Test;

@Extended
class StatusesTest {
  @Test
  void listOfTopicConfigsIsNotTruncated() {
    String error = SettingKey.unknownError("retention.hours");
    assertEquals(
        error, Statuses.of(Refusal.invalid("settings", error)).getStatus().getDescription());
  }
}
