package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.PartitionId;
import io.minikafka.broker.BucketStatuses;
import io.minikafka.coordinator.StillCoordinator;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.TestBrokers;
import io.minikafka.topic.Topic;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Makes the engine's observers register every meter they have. */
final class OneOfEach {
  static final PartitionId ID = new PartitionId(new UUID(1, 2), 3);

  private OneOfEach() {}

  static void register(MeterRegistry registry) {
    EngineGauges.registerCertificateExpiry(registry, () -> Instant.EPOCH);
    EngineGauges.registerClientCaExpiry(registry, () -> Instant.EPOCH);
    EngineGauges.registerSchemaRegistry(registry, () -> 0);
    EngineGauges.registerStaleOAuthKeys(registry, () -> 0);
    EngineGauges.registerDroppedLines(registry, () -> 0);
    MetricsObserver observer = new MetricsObserver(registry);
    observer.onRequest("FETCH", 1, 2, 1000);
    observer.onConnectionRefused("idle");
    observer.onHttpConnectionRefused("idle", false);
    new JobMeters(registry).onRequest("send").accept(200);
    Topic topic = StillTopics.of("t", 1);
    gauges().register(registry, () -> List.of(topic));
    new PartitionMeters(registry, 10).onCreated(topic);
    new TopicMeters(registry, 10).onCreated(topic);
    new DeadLetterMeters(() -> 1, () -> 2, _ -> 3).register(registry);
    new ScrubMeters(() -> 1, () -> 2, () -> 3).register(registry);
    new TransactionGauges(registry, StillCoordinator.make(), InstantSource.system());
    new GroupMeters(registry);
    EngineGauges.registerRetentionHeld(registry, () -> false);
    EngineGauges.registerForgottenJobIds(registry, () -> 0);
    EngineGauges.registerScheduleLateness(registry, () -> 0);
    new GroupGauges(
        registry, StillCoordinator.make(), 10, 1 << 20, InstantSource.system(), Long.MAX_VALUE);
    BrokerStatus self = TestBrokers.status("a:8080", BrokerStatus.Role.LEADER, 0);
    new ClusterGauges("c", () -> self, Optional::empty, () -> 1, () -> 2, () -> 3, () -> 4)
        .register(registry);
    new BucketMeters(BucketStatuses::healthy).register(registry);
    LagMeters lags = new LagMeters(registry, 10, 1 << 20, InstantSource.system(), Long.MAX_VALUE);
    lags.begin();
    lags.add(SomeLag.of("g", "t", 1));
    lags.add(SomeLag.shareGroup("s", 1));
  }

  static EngineGauges gauges() {
    return new EngineGauges(
        "/data", () -> 1, () -> 7, () -> 2, () -> 9, () -> 3, () -> 4, () -> 5, () -> 0.5, () -> 6);
  }
}
