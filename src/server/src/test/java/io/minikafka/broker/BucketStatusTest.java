package io.minikafka.broker;

import static io.minikafka.broker.BucketStatus.Ownership.NOT_OWNER;
import static io.minikafka.broker.BucketStatus.Ownership.OWNER;
import static io.minikafka.broker.BucketStatus.Ownership.UNKNOWN;
import static io.minikafka.broker.BucketStatuses.offload;
import static io.minikafka.broker.BucketStatuses.point;
import static io.minikafka.broker.BucketStatuses.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.broker.BucketStatus.Offload;
import io.minikafka.broker.BucketStatus.RecoveryPoint;
import io.minikafka.monitoring.BucketMeters;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BucketStatusTest {
  private static final RecoveryPoint RECENT = point(190_000, 0, "");
  private static final Offload IN_TIME = offload(9, 300_000, "");

  @Test
  void isHealthyUpToTheLimits() {
    assertEquals(List.of(), status(OWNER, RECENT, IN_TIME, "").problems());
  }

  @Test
  void eachFaultAloneIsAProblem() {
    var none = new RecoveryPoint(OptionalLong.empty(), 0, 60_000, 0, 0, "", "", 0);
    assertOnly("no recovery point has been confirmed", status(OWNER, none, IN_TIME, ""));
    assertOnly("no recovery point has been confirmed", status(UNKNOWN, RECENT, IN_TIME, ""));
    assertOnly("191 s old", status(OWNER, point(191_000, 0, ""), IN_TIME, ""));
    assertOnly(
        "2 problems, starting with t-0: offline", status(OWNER, point(0, 2, ""), IN_TIME, ""));
    assertOnly("recovery point failed: 503", status(OWNER, point(0, 0, "503"), IN_TIME, ""));
    assertOnly("limit of 10 remote segments", status(OWNER, RECENT, offload(10, 0, ""), ""));
    assertOnly("waited 301 s", status(OWNER, RECENT, offload(0, 301_000, ""), ""));
    assertOnly("offload is failing: 403", status(OWNER, RECENT, offload(0, 0, "403"), ""));
    assertOnly("cannot be used: timeout", status(OWNER, RECENT, IN_TIME, "timeout"));
  }

  @Test
  void oneCauseIsListedOnce() {
    assertOnly("taken", status(NOT_OWNER, point(999_000, 0, "taken"), offload(0, 999_000, ""), ""));
    assertOnly("403", status(OWNER, point(0, 0, "403"), offload(0, 0, "403"), "403"));
  }

  private static void assertOnly(String text, BucketStatus status) {
    List<String> problems = status.problems();
    assertTrue(problems.size() == 1 && problems.getFirst().contains(text), problems::toString);
    // AlertRulesTest shows that this value raises MinikafkaBucketUnhealthy.
    var registry = new SimpleMeterRegistry();
    new BucketMeters(() -> status).register(registry);
    assertEquals(1, registry.get("minikafka.bucket.problems").gauge().value());
  }
}
