package io.minikafka.app;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.process.StartRefused;
import io.minikafka.broker.BucketStatus;
import io.minikafka.broker.health.Check;
import io.minikafka.broker.health.Doctor;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.caller.Caller;
import io.minikafka.deployment.Deployment;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.OwnerRunningException;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which single broker may start on which prefix. */
@Timeout(120)
@Extended
class EngineDeploymentTest {
  private static final String PROD = "deployment.name=prod";
  private static final String UNNAMED = "deployment.name=";
  private static final String STAGING = "deployment.name=staging";
  private static final String NO_VOLUME = "bucket.require-ownership=true";
  private static final String RESTORE = "bucket.restore=true";
  private static final String ACCEPT_LOSS = "bucket.restore-accept-loss=true";
  private static final String OUTDATED = "has newer data than this broker";
  private static final String OWNED = "belongs to the deployment 'prod'";

  /** Lets a running owner show itself soon. The waiting copy keeps the default. */
  private static final String BUSY = "bucket.recovery-point-interval-ms=200";

  @TempDir Path dir;
  private final List<EmbeddedBroker> brokers = new CopyOnWriteArrayList<>();
  private MemoryBucket objects = new MemoryBucket();
  private volatile MemoryBucket.Hook hook = (_, _) -> Fault.NONE;

  @AfterEach
  void close() {
    hook = (_, _) -> Fault.NONE;
    brokers.forEach(EmbeddedBroker::close);
  }

  @Test
  void onlyTheOwnersEmptyDirectoryRestores() throws Exception {
    withTopic("lost", PROD, BUSY).stop();
    var before = new TreeMap<>(objects.objects());

    refused(OWNED, "new", STAGING);
    refused(OWNED, "new", STAGING, RESTORE);
    refused(OWNED, "new", RESTORE);
    refused(OWNED, "lost", STAGING);
    refused(OWNED, "lost");
    before.forEach((key, content) -> assertSame(content, objects.objects().get(key), key));
    assertHasTopic(start("new", PROD, BUSY));
  }

  @Test
  void dataWithoutANameGetsItFromTheVolumeThatOwnsIt() throws Exception {
    withTopic("a").stop();
    refused("the data directory is empty", "new");
    refused(RESTORE, "new", STAGING);

    start("a", PROD).stop();
    refused(OWNED, "new", STAGING);
    assertHasTopic(start("new", PROD));
  }

  @Test
  void aRestartingCopyDoesNotWinTheUpgradeOfABrokerWithoutAVolume() throws Exception {
    EmbeddedBroker old = withTopic("a", NO_VOLUME, BUSY);
    refused("another broker is running", "copy", STAGING, NO_VOLUME, RESTORE);
    old.stop();

    refused("started earlier", "copy", STAGING, NO_VOLUME, RESTORE);
    assertHasTopic(start("b", PROD, NO_VOLUME));
  }

  @ParameterizedTest
  @CsvSource({PROD + ",false", PROD + ",true", UNNAMED + ",true"})
  void aCopyStaysRefusedUntilItsMarkIsDeleted(String name, boolean required) throws Exception {
    String restore = "bucket.restore=" + required;
    Path mark = dir.resolve("copy/refused-as-copy");
    EmbeddedBroker owner = withTopic("a", name, BUSY);
    refused("delete " + mark, "copy", name, restore);
    owner.stop();
    refused("delete " + mark, "copy", name, RESTORE, ACCEPT_LOSS);
    start("a", name).stop();

    Files.delete(mark);
    assertHasTopic(start("copy", name, restore));
  }

  @Test
  void onlyAPodWithTheOwnersFingerprintRestoresOnceTheOwnerHasStopped() throws Exception {
    String site = "deployment.fingerprint-file=" + Files.writeString(dir.resolve("site"), "east");
    String pod = "statefulset-pod=mk-0";
    EmbeddedBroker owner = withTopic("a", PROD, site, BUSY);
    refused("another broker is running", "b", PROD, site, pod, RESTORE);
    refused("another broker is running", "copy", PROD, site);
    owner.stop();
    refused("refused-as-copy", "copy", PROD, site);
    assertHasTopic(start("b", PROD, site, pod, RESTORE));
  }

  @ParameterizedTest
  @ValueSource(strings = {PROD, UNNAMED})
  void aTakeoverReplacesARunningOwnerOnce(String name) throws Exception {
    withTopic("a", name, BUSY);
    String step = takeOver("b", name, RESTORE);
    assertTrue(Files.exists(dir.resolve("b/refused-as-copy")));

    assertHasTopic(start("b", PROD, step, BUSY));
    assertFalse(Files.exists(dir.resolve("b/refused-as-copy")));
    refused("another broker is running", "copy", PROD, step, RESTORE);
  }

  @ParameterizedTest
  @ValueSource(strings = {PROD, UNNAMED})
  void aRestoreFollowsACrashOnceTheOwnersHeadIsOverdue(String name) throws Exception {
    withTopic("a", name).stop();
    start("a", name, BUSY).stopWithoutRecoveryPoint();
    EmbeddedBroker next = start("b", name, BUSY, RESTORE);
    long restoredMs = System.currentTimeMillis();
    await(() -> status(next).recoveryPoint().timeMs().orElse(0) > restoredMs);
    next.stopWithoutRecoveryPoint();
    // The command allows for at least the default interval.
    restoreAs(
        "",
        "c",
        InstantSource.offset(InstantSource.system(), Duration.ofSeconds(75)),
        EngineDeploymentTest::assertNoWait);
    assertHasTopic(start("c", name));
  }

  @Test
  void aBrokerWithAShorterIntervalWaitsForTheOwners() throws Exception {
    withTopic("a", "bucket.recovery-point-interval-ms=2000");
    refused("another broker is running", "copy", RESTORE, "bucket.recovery-point-interval-ms=100");
  }

  @Test
  void aRestoreDoesNotReplaceAnOwnerThatStartsDuringTheDownload() throws Exception {
    EmbeddedBroker owner = withTopic("a");
    owner.stop();
    var restarted = new AtomicBoolean();
    hook =
        (operation, key) -> {
          if (operation == Operation.GET
              && key.startsWith("recovery/")
              && !restarted.getAndSet(true)) {
            owner.restart();
          }
          return Fault.NONE;
        };

    refused("another broker is running", "copy", RESTORE);
    assertTrue(Files.exists(dir.resolve("copy/refused-as-copy")));
    await(() -> status(owner).ownership() == BucketStatus.Ownership.OWNER);
  }

  @Test
  void aConversionStaysRefusedIfItFoundTheClusterRunning() throws Exception {
    withTopic("a").stop();
    var marker =
        new ClusterMarker(ClusterMarker.State.ACTIVE, 1, "minikafka", 0, 8_000, null)
            .write(objects);
    var renewals = new AtomicInteger();
    hook =
        (_, key) -> {
          if (key.equals(ClusterMarker.leaseKey(1))) {
            objects.put(key, new byte[] {(byte) renewals.incrementAndGet()});
          }
          return Fault.NONE;
        };
    refused("another broker is running", "single", RESTORE);

    hook = (_, _) -> Fault.NONE;
    var _ = marker.with(ClusterMarker.State.STOPPED).write(objects);
    refused("refused-as-copy", "single", RESTORE);
    assertHasTopic(start("other", RESTORE));
  }

  @ParameterizedTest
  @ValueSource(strings = {PROD, UNNAMED})
  void anOldSnapshotServesOnlyAfterAClaim(String name) throws Exception {
    EmbeddedBroker broker = withTopic("a", name);
    produce(broker, 100);
    broker.stop();
    EngineBench.copy(dir.resolve("a"), dir.resolve("snapshot"));
    broker.restart();
    produce(broker, 900);
    broker.stop();

    String message = refused("it has 1000 records and this broker has 100.", "snapshot", name);
    assertEquals(!name.equals(PROD), message.contains(RESTORE), message);
    refused(
        "delete pvc/data-mk-0 pod/mk-0', which erases", "snapshot", name, "statefulset-pod=mk-0");

    EmbeddedBroker kept = start("snapshot", name, ACCEPT_LOSS);
    // A second start adds no second gap.
    kept.restart();
    assertTrue(findings(kept).contains("restore-accept-loss"));
    var claim = kept.controls().bucket().orElseThrow().claim(Caller.BROKER, false);
    assertInstanceOf(Result.Done.class, claim.join());
    try (var producer = kept.producer()) {
      // A consumer may have read up to offset 1,000, or further since the last recovery point.
      assertEquals(1_001_000, producer.send(new ProducerRecord<>("t", new byte[1])).get().offset());
    }
    kept.stop();
    assertFalse(findings(start("snapshot", name)).contains("restore-accept-loss"));
    refused(OUTDATED, "a", name);
  }

  @Test
  void aCopysRefusalNamesTheDrillAndTheCostOfATakeover() throws Exception {
    withTopic("a", PROD).stop();
    refused("backup restore --no-claim", "drill", STAGING, RESTORE);
    refused("A takeover stops the owner's brokers", "drill", STAGING, RESTORE);
  }

  @ParameterizedTest
  @CsvSource({"prod,prod", "prod,''", "'',''", "'',staging"})
  void theRestoreCommandDoesNotReplaceARunningOwner(String owning, String restoring)
      throws Exception {
    String name = UNNAMED + owning;
    EmbeddedBroker owner = withTopic("a", name, BUSY);
    var refused =
        assertThrows(
            OwnerRunningException.class,
            () -> restoreAs(restoring, "b", InstantSource.system(), _ -> {}));
    assertTrue(refused.getMessage().contains("is running on"), refused::getMessage);

    owner.stop();
    restoreAs(restoring, "b", InstantSource.system(), EngineDeploymentTest::assertNoWait);
    assertHasTopic(start("b", name));
  }

  @ParameterizedTest
  @ValueSource(strings = {PROD, UNNAMED})
  void theRestoreCommandWaitsForTheOwnersLongerInterval(String name) throws Exception {
    withTopic("a", name).stop();
    EmbeddedBroker owner = start("a", name, "bucket.recovery-point-interval-ms=600000");
    var waited = new AtomicReference<String>();
    Consumer<String> writeHead =
        line -> {
          if (line.startsWith("Waiting")) {
            waited.set(line);
            owner.stop();
          }
        };

    assertThrows(
        OwnerRunningException.class, () -> restoreAs("", "b", InstantSource.system(), writeHead));
    assertTrue(waited.get().matches("Waiting up to [67]\\d\\d s .*"), waited.get());
  }

  private void restoreAs(
      String name, String directory, InstantSource clock, Consumer<String> progress)
      throws IOException {
    var source = new BucketRestore(objects, Runnable::run, System::nanoTime).open(true);
    source.runAs(
        new Deployment(name, Optional.empty(), "", source.location(), false, 0),
        clock,
        progress,
        () -> new Restore(new LocalDisk(), dir.resolve(directory)).run(source));
  }

  @Test
  void aFailedTakeoverLeavesTheOwnerInPlace() throws Exception {
    withTopic("a", PROD).stop();
    String step = takeOver("b", STAGING);
    hook = (_, key) -> key.startsWith("recovery/") ? Fault.UNAVAILABLE : Fault.NONE;
    refused("cannot restore", "b", STAGING, step);
    hook = (_, _) -> Fault.NONE;
    start("a", PROD).stop();

    assertHasTopic(start("b", STAGING, step));
    refused("belongs to the deployment 'staging'", "a", PROD);
  }

  @Test
  void aVolumeThatARestoreHasReplacedStartsOnlyIfTheLossIsAccepted() throws Exception {
    withTopic("a", PROD).stop();
    start("b", PROD).stop();

    refused(OUTDATED, "a", PROD);
    var old = start("a", PROD, ACCEPT_LOSS).controls().bucket().orElseThrow();
    assertInstanceOf(Result.Done.class, old.claim(Caller.BROKER, false).join());
  }

  @Test
  void aTakeoverDoesNotBringAReplacedVolumeBack() throws Exception {
    withTopic("a", PROD).stop();
    start("b", STAGING, takeOver("b", STAGING)).stop();

    // The first refusal already says what else the takeover needs.
    refused("RESTORE_ACCEPT_LOSS=true", "a", PROD);
    refused(OUTDATED, "a", PROD, takeOver("a", PROD));
    assertHasTopic(start("b", STAGING));
  }

  @Test
  void aVolumeReturnsFromAMistypedPrefix() throws Exception {
    withTopic("a", PROD).stop();
    MemoryBucket right = objects;
    objects = new MemoryBucket();
    EmbeddedBroker mistyped = start("a", PROD, BUSY);
    await(() -> status(mistyped).recoveryPoint().timeMs().isPresent());
    mistyped.stop();

    objects = right;
    assertHasTopic(start("a", PROD));
  }

  @Test
  void aDrillReadsAnotherDeploymentsDataAndCannotClaimIt() throws Exception {
    withTopic("a", PROD).stop();
    new Restore(new LocalDisk(), dir.resolve("drill"))
        .run(new BucketRestore(objects, Runnable::run, System::nanoTime).open(false));

    EmbeddedBroker drill = start("drill");
    assertHasTopic(drill);
    produce(drill, 1);
    var claim = drill.controls().bucket().orElseThrow().claim(Caller.BROKER, false).join();
    assertTrue(assertInstanceOf(Result.Refused.class, claim).refusal().message().contains(OWNED));
  }

  @Test
  void anEmptyDirectoryFailsOnAWrongKeyAndWaitsOutAnOutage() throws Exception {
    withTopic("lost", PROD).stop();
    hook = (_, _) -> Fault.REFUSED;
    refused("the bucket cannot be used", "new", PROD);

    var requests = new AtomicInteger();
    hook = (_, _) -> requests.incrementAndGet() <= 2 ? Fault.UNAVAILABLE : Fault.NONE;
    assertHasTopic(start("new", PROD));
  }

  @Test
  void aConvertedVolumeStaysRefusedWithoutItsBucketUnlessTheLossIsAccepted() throws Exception {
    withTopic("a").stopWithoutRecoveryPoint();
    var _ =
        new ClusterMarker(ClusterMarker.State.ACTIVE, 1, "minikafka", 0, 8_000, null)
            .write(objects);

    var requests = new AtomicInteger();
    hook = (_, _) -> requests.incrementAndGet() == 1 ? Fault.UNAVAILABLE : Fault.NONE;
    refused("belongs to a cluster", "a");
    hook = (_, _) -> Fault.UNAVAILABLE;
    refused("was refused at its last start", "a");
    hook = (_, _) -> Fault.REFUSED;
    refused("was refused at its last start", "a");
    assertHasTopic(start("a", ACCEPT_LOSS));
  }

  @Test
  void aVolumeServesWhileAProxyRespondsInPlaceOfTheBucket() throws Exception {
    withTopic("a", PROD).stopWithoutRecoveryPoint();
    hook =
        (_, _) -> {
          throw new BucketException(
              BucketException.Kind.REFUSED, "HTTP 404", null, BucketException.Detail.BAD_ENDPOINT);
        };

    refused("the bucket cannot be used", "new", PROD);
    assertHasTopic(start("a", PROD));
  }

  @Test
  void aCurrentVolumeServesIfAFullBucketCannotStoreItsName() throws Exception {
    withTopic("a").stopWithoutRecoveryPoint();
    hook = (operation, _) -> operation == Operation.PUT ? Fault.REFUSED : Fault.NONE;
    assertHasTopic(start("a", PROD));

    hook = (_, _) -> Fault.NONE;
    await(() -> objects.objects().containsKey("deployment"));
  }

  @Test
  void aVolumeWithARevokedKeyServesAndReportsIt() throws Exception {
    withTopic("a", PROD).stopWithoutRecoveryPoint();
    hook = (_, _) -> Fault.REFUSED;

    EmbeddedBroker denied = start("a", PROD, BUSY);
    produce(denied, 1);
    assertTrue(findings(denied).contains("BROKEN"));

    hook = (_, _) -> Fault.NONE;
    await(() -> status(denied).ownership() == BucketStatus.Ownership.OWNER);
  }

  @Test
  void aVolumeWithRemoteSegmentsRefusesAnotherPrefix() throws Exception {
    EmbeddedBroker broker = withTopic("a", PROD);
    try (var producer = broker.producer()) {
      for (int i = 0; i < 10; i++) {
        producer.send(new ProducerRecord<>("t", new byte[10_000])).get();
      }
    }
    await(() -> status(broker).offload().remoteBytes() > 0);
    broker.stop();
    MemoryBucket right = objects;

    objects = new MemoryBucket();
    refused("lacks this broker's remote segments", "a", PROD);
    assertEquals(Map.of(), objects.objects());
    start("a", PROD, ACCEPT_LOSS).stop();
    objects = right;
    assertHasTopic(start("a", PROD));
  }

  private EmbeddedBroker withTopic(String directory, String... settings) throws Exception {
    EmbeddedBroker broker = start(directory, settings);
    broker.createTopic("t", 1, "segment.bytes", "30000");
    await(() -> status(broker).recoveryPoint().timeMs().isPresent());
    return broker;
  }

  private static void produce(EmbeddedBroker broker, int count) throws Exception {
    try (var producer = broker.producer()) {
      for (int i = 1; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[1]));
      }
      producer.send(new ProducerRecord<>("t", new byte[1])).get();
    }
  }

  private static String findings(EmbeddedBroker broker) {
    return new Doctor(broker.controls(), Access.UNRESTRICTED, Check.BUCKET::equals)
        .check(Optional.empty(), Optional.empty(), true)
        .join()
        .findings()
        .toString();
  }

  private static BucketStatus status(EmbeddedBroker broker) {
    return broker.controls().bucket().orElseThrow().status();
  }

  private static void assertNoWait(String line) {
    assertFalse(line.contains("Waiting"), line);
  }

  private static void assertHasTopic(EmbeddedBroker broker) {
    assertInstanceOf(Result.Done.class, broker.controls().topics().describe("t"));
  }

  private String takeOver(String directory, String... settings) {
    return refused("", directory, settings)
        .replaceFirst("(?i).*take[-_]over=([^ ]+).*", "deployment.take-over=$1");
  }

  private String refused(String reason, String directory, String... settings) {
    String message =
        assertThrows(StartRefused.class, () -> start(directory, settings)).getMessage();
    assertTrue(message.contains(reason), message);
    return message;
  }

  private EmbeddedBroker start(String directory, String... settings) {
    EmbeddedBroker broker =
        EmbeddedBroker.start(
            dir.resolve(directory),
            () -> objects.newClient().hook((operation, key) -> hook.before(operation, key)),
            Arrays.stream(settings)
                .flatMap(one -> Stream.of(one.split("=", 2)))
                .toArray(String[]::new));
    brokers.add(broker);
    return broker;
  }
}
