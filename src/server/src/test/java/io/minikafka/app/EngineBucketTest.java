package io.minikafka.app;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.BucketStatus.Ownership;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.monitoring.NodeState;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How an engine starts, stops and reports with a bucket. Only the first round is ever due. */
@Timeout(120)
@Extended
class EngineBucketTest {
  @TempDir Path dir;

  private final EngineBench bench = new EngineBench();
  private final MemoryBucket objects = new MemoryBucket();
  private volatile MemoryBucket.Hook hook = (_, _) -> Fault.NONE;

  @BeforeEach
  void connect() {
    bench.buckets =
        Optional.of(
            () -> objects.newClient().hook((operation, key) -> hook.before(operation, key)));
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void aCleanShutdownLeavesEverythingInTheBucket() throws Exception {
    Engine first = healthy("first");
    bench.createTopic(first, "late", 1);
    first.stop();

    Engine restored = healthy("second", "bucket.restore", "true");

    var topic = restored.controls().orElseThrow().topics().describe("late");
    assertInstanceOf(Result.Done.class, topic);
  }

  @Test
  void aLastHeadThatArrivesAfterARestoreIsNotACleanStop() throws Exception {
    Engine first = healthy("first");
    hook =
        (operation, key) -> {
          if (operation == Operation.PUT && key.startsWith("owner/")) {
            hook = (_, _) -> Fault.NONE;
            CrashedOwner.skipWait(objects);
            bench.started(settings("second", "bucket.restore", "true"));
          }
          return Fault.NONE;
        };

    first.stop();

    assertTrue(first.lastPointFailure().orElseThrow().contains("does not own"));
  }

  @Test
  void onlyABrokerThatRequiresTheOwnershipIsFencedWithoutIt() throws Exception {
    healthy("owner");
    useWithoutBucket("drill");
    useWithoutBucket("pod");
    Engine drill = bench.started(settings("drill"));
    Engine pod = bench.started(settings("pod", "bucket.require-ownership", "true"));
    assertTrue(pod.whyFenced().isPresent());
    try (var wire = new KafkaWire(pod.port())) {
      assertThrows(IOException.class, () -> wire.call(new MetadataRequestData(), 9));
    }

    drill.stop();
    pod.stop();

    assertEquals(Optional.empty(), drill.whyFenced().or(drill::lastPointFailure));
    assertTrue(pod.lastPointFailure().isPresent());
  }

  @Test
  void anEmptyBucketIsNotRestored() {
    var refused =
        assertThrows(
            StartRefused.class, () -> bench.started(settings("a", "bucket.restore", "true")));

    assertTrue(refused.getMessage().contains("has no recovery point"), refused::getMessage);
    assertEquals(0, objects.objects().size());
  }

  @Test
  void remoteSegmentsAfterAnEmptyPageStopANewLog() {
    objects.objects().put("data/segment/part", new byte[1]);
    bench.buckets = Optional.of(() -> objects.newClient().emptyFirstPage());

    var refused = assertThrows(StartRefused.class, () -> bench.started(settings("a")));

    assertTrue(refused.getMessage().contains("has remote segments but"), refused::getMessage);
  }

  @Test
  void aBrokerWithDataStartsDuringAnOutageAndStopsWhileTheBucketHangs() throws Exception {
    var release = new CountDownLatch(1);
    useWithoutBucket("a");
    hook = (_, _) -> Fault.UNAVAILABLE;

    Engine engine = bench.started(settings("a", "shutdown.flush-timeout-ms", "1000"));
    hook = (_, _) -> hang(release);
    bench.createTopic(engine, "t", 1);
    assertEquals(Ownership.UNKNOWN, bucket(engine).status().ownership());
    assertFalse(bucket(engine).status().problems().isEmpty());

    engine.stop();

    release.countDown();
    await(engine::hasEndedClean);
    assertTrue(engine.lastPointFailure().isPresent());
  }

  @Test
  void aStopDuringTheRestoreIsNotAnError() throws Exception {
    healthy("first").stop();
    var requested = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    hook =
        (_, _) -> {
          requested.countDown();
          return hang(release);
        };
    Engine engine = bench.engine(settings("second", "bucket.restore", "true"));
    var started = CompletableFuture.supplyAsync(engine::start, task -> new Thread(task).start());
    requested.await();
    var stopped = CompletableFuture.runAsync(engine::stop, task -> new Thread(task).start());
    await(() -> engine.state() instanceof NodeState.Draining);

    release.countDown();

    assertFalse(started.join());
    stopped.join();
    hook = (_, _) -> Fault.NONE;
    healthy("second", "bucket.restore", "true");
  }

  @Test
  void aProbeSeesAnOutageBeforeTheNextRound() throws Exception {
    BucketAdministration bucket = bucket(healthy("a"));
    assertEquals(List.of(), bucket.probe().join().problems());

    hook = (_, _) -> Fault.UNAVAILABLE;

    assertEquals(List.of(), bucket.status().problems());
    assertEquals(1, bucket.probe().join().problems().size());
    var claim = assertInstanceOf(Result.Refused.class, bucket.claim(Caller.BROKER, true).join());
    assertEquals(BrokerError.BUCKET_UNAVAILABLE, claim.refusal().error());
  }

  @Test
  void aProbeSeesAnotherOwnerBeforeTheNextRound() throws Exception {
    BucketAdministration first = bucket(healthy("first"));
    useWithoutBucket("second");
    BucketAdministration second = bucket(bench.started(settings("second")));
    await(() -> second.status().ownership() == Ownership.NOT_OWNER);
    assertEquals(0, bench.registry.get("minikafka.bucket.owner").gauge().value());

    assertInstanceOf(Result.Done.class, second.claim(Caller.BROKER, false).join());

    assertEquals(List.of(), second.probe().join().problems());
    assertEquals(1, first.probe().join().problems().size());
  }

  private void useWithoutBucket(String name) {
    bench.buckets = Optional.empty();
    bench.started(TestSettings.of(dir.resolve(name))).stop();
    connect();
  }

  private static Fault hang(CountDownLatch release) {
    EngineBench.hold(release);
    return Fault.UNAVAILABLE;
  }

  private Engine healthy(String name, String... more) throws Exception {
    Engine engine = bench.started(settings(name, more));
    await(() -> bucket(engine).status().problems().isEmpty());
    return engine;
  }

  private static BucketAdministration bucket(Engine engine) {
    return engine.controls().orElseThrow().bucket().orElseThrow();
  }

  private BrokerSettings settings(String name, String... more) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "bucket.url", "s3://memory/test", "bucket.recovery-point-interval-ms", "600000"));
    all.addAll(List.of(more));
    return TestSettings.of(dir.resolve(name), all.toArray(String[]::new));
  }
}
