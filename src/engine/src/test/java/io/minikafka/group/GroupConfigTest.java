package io.minikafka.group;

import static io.minikafka.group.config.GroupConfigKey.CONSUMER_HEARTBEAT_INTERVAL_MS;
import static io.minikafka.group.config.GroupConfigKey.CONSUMER_SESSION_TIMEOUT_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_AUTO_OFFSET_RESET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Group configs on a fake clock. */
class GroupConfigTest {
  private final ClassicDriver driver = new ClassicDriver();

  @Test
  void everyDefaultIsValid() {
    for (GroupConfigKey key : GroupConfigKey.values()) {
      assertEquals(Optional.empty(), key.valueError(key.byDefault()));
    }
  }

  @Test
  void configsAreReplayedUntilTheyAreReset() {
    set("g", SHARE_AUTO_OFFSET_RESET, "by_duration:PT1H");
    driver.restart();
    assertEquals(
        new GroupConfig.OffsetReset.ByDuration(Duration.ofHours(1)),
        driver.groups.config("g").shareOffsetReset().orElseThrow());
    assertEquals(List.of(), driver.groups.list());

    reset("g");
    assertEquals(0, driver.groups.memoryBytes());
    driver.restart();
    assertEquals(List.of(), driver.groups.configured());
  }

  @Test
  void sessionTimeoutOfARunningMemberChangesWithItsNextHeartbeat() {
    assertEquals(ClassicDriver.SESSION_MS / 3, heartbeat(0).intervalMs());
    set("g", CONSUMER_SESSION_TIMEOUT_MS, "9000");
    assertEquals(3_000, heartbeat(1).intervalMs());
    driver.advance(8_999);
    assertTrue(driver.groups.find("g", Group.class).orElseThrow().isInUse());
    driver.advance(1);
    assertFalse(driver.groups.find("g", Group.class).orElseThrow().isInUse());
  }

  @Test
  void heartbeatIntervalStaysBelowTheSessionTimeout() {
    assertEquals(BrokerError.INVALID_REQUEST, set("g", CONSUMER_HEARTBEAT_INTERVAL_MS, "1000"));
    set("g", CONSUMER_HEARTBEAT_INTERVAL_MS, "900");
    assertEquals(BrokerError.INVALID_REQUEST, set("g", CONSUMER_SESSION_TIMEOUT_MS, "900"));
    assertEquals(900, heartbeat(0).intervalMs());
    var lowered =
        new GroupConfig(
            driver.groups.config("g").overrides(), Map.of(CONSUMER_SESSION_TIMEOUT_MS, "600"));
    assertEquals(200, lowered.consumerHeartbeatMs());
  }

  @Test
  void configsOfUnknownGroupsLeaveTheReserveToExistingOnes() {
    heartbeat(0);
    int count = 0;
    while (count < 1_000
        && set("n" + count, SHARE_AUTO_OFFSET_RESET, "earliest") != BrokerError.LIMIT_REACHED) {
      count++;
    }
    assertEquals(count, driver.groups.configured().size());
    assertTrue(driver.groups.memoryBytes() < ClassicDriver.LIMITS.maxBytes() * 4 / 5);
    assertInstanceOf(GroupResult.Configured.class, set("g", SHARE_AUTO_OFFSET_RESET, "latest"));
    assertInstanceOf(GroupResult.Configured.class, reset("n0"));
  }

  private Object set(String group, GroupConfigKey key, String value) {
    return driver
        .ask(t -> new AdminEvent.AlterConfig(t, group, Map.of(key, value), Set.of(), false))
        .resultNow();
  }

  private Object reset(String group) {
    var all = Set.of(GroupConfigKey.values());
    return driver.ask(t -> new AdminEvent.AlterConfig(t, group, Map.of(), all, false)).resultNow();
  }

  private ConsumerResponse.Accepted heartbeat(int epoch) {
    var sender = new ConsumerMember.Client("m", "", "", "c", "h", 0, 1_000);
    var request = new ConsumerHeartbeat(sender, epoch, List.of("t"), null, null, null, _ -> true);
    return (ConsumerResponse.Accepted)
        driver.ask(ticket -> new GroupEvent.Request(ticket, "g", request)).resultNow();
  }
}
