package io.minikafka.frontend.grpc;

import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.GroupSetting;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** DescribeConfig and UpdateConfig over a real channel. */
@QuarkusTest
@TestProfile(FakeBrokerProfile.class)
class GroupConfigServiceTest extends GroupChangesBench {
  private static final String SESSION = "consumer.session.timeout.ms";

  @Test
  void configIsTriedSetAndReset() {
    var tried = groups.updateConfig(update().putSet(SESSION, "10s").setValidateOnly(true).build());
    assertEquals(List.of(SESSION + "=10000"), overrides(tried.getSettingsList()));
    assertEquals(List.of(), overrides());
    groups.updateConfig(update().putSet(SESSION, "10s").build());
    assertEquals(List.of(SESSION + "=10000"), overrides());
    groups.updateConfig(update().addReset(SESSION).build());
    assertEquals(List.of(), overrides());
  }

  @Test
  void invalidChangeNamesItsField() {
    assertInvalid("set", update().putSet(SESSION, "1"));
    assertInvalid("set", update().putSet(SESSION, "1s").putSet("unknown", "1"));
    assertInvalid("set", update().putSet("consumer.heartbeat.interval.ms", "1m"));
    assertInvalid("reset", update().addReset("unknown"));
    assertInvalid("reset", update().putSet(SESSION, "1s").addReset(SESSION));
    assertInvalid("group", update().putSet(SESSION, "1s").setGroup("g".repeat(40_000)));
    assertEquals(List.of(), overrides());
  }

  private void assertInvalid(String field, GroupServiceUpdateConfigRequest.Builder request) {
    var refusal = refused(() -> groups.updateConfig(request.build()));
    assertEquals(Status.Code.INVALID_ARGUMENT, refusal.code());
    assertEquals(Set.of(field), refusal.fields().keySet());
  }

  private static GroupServiceUpdateConfigRequest.Builder update() {
    return GroupServiceUpdateConfigRequest.newBuilder().setGroup("g");
  }

  private List<String> overrides() {
    var request = GroupServiceDescribeConfigRequest.newBuilder().setGroup("g").build();
    return overrides(groups.describeConfig(request).getSettingsList());
  }

  private static List<String> overrides(List<GroupSetting> settings) {
    return settings.stream()
        .filter(GroupSetting::getOverridden)
        .map(one -> one.getKey() + "=" + one.getValue())
        .toList();
  }
}
