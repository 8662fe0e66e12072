package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.process.DataMarks;
import io.minikafka.app.process.StartRefused;
import io.minikafka.broker.BucketStatus.Ownership;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A start without the security or the bucket that its data has had. */
@Timeout(120)
@Extended
class DataMarksTest {
  private static final String[] SECURED = {"security.enabled", "true", "security.super-users", "a"};
  private static final String[] OPEN = {"security.enabled", "false"};
  private static final String[] NO_BUCKET = {"bucket.url", "none"};
  private static final String HAD_SECURITY = "has served with security";
  private static final String HAD_BUCKET = "had a bucket";

  @TempDir Path dir;

  private final MemoryBucket objects = new MemoryBucket();

  @Test
  void securedDataNeedsAnExplicitValueUntilItIsOpened() {
    serve(dir);
    serve(dir, SECURED);

    String refusal = refusal(dir);
    assertTrue(refusal.startsWith("the data in " + dir + " " + HAD_SECURITY), refusal);
    assertTrue(refusal.contains("-Dminikafka.security.enabled=true"), refusal);
    assertTrue(refusal.contains("-Dminikafka.security.enabled=false"), refusal);

    serve(dir, OPEN);
    serve(dir);
    serve(dir, SECURED);
    assertRefused(HAD_SECURITY, dir);
  }

  @Test
  void aStartThatFailsClearsNoMark() {
    assertThrows(StartRefused.class, () -> serve(dir, "security.enabled", "true"));
    serve(dir);

    serve(dir, SECURED);
    assertRefused(
        "cannot create the topic", dir, with(OPEN, "topics", "t:1:remote.storage.enable=true"));
    assertRefused(HAD_SECURITY, dir);
  }

  @Test
  void aSecuredFirstStartThatFailsLeavesTheMark() {
    assertRefused(
        "cannot create the topic", dir, with(SECURED, "topics", "t:1:remote.storage.enable=true"));

    assertRefused(HAD_SECURITY, dir);
    serve(dir, SECURED);
    serve(dir, OPEN);
  }

  @Test
  void aFailedAttemptToSecureOpenDataLeavesItOpen() {
    serve(dir);
    assertRefused(
        "cannot create the topic", dir, with(SECURED, "topics", "t:1:remote.storage.enable=true"));
    serve(dir);
  }

  @Test
  void olderDataWithAclsCountsAsSecured() throws Exception {
    EmbeddedBroker.unpackFixture("v7/clean.tar.gz", dir);
    assertRefused(HAD_SECURITY, dir);

    serve(dir, OPEN);
    serve(dir);
  }

  @Test
  void aCorruptMarkDoesNotOpenTheData() throws IOException {
    serve(dir, SECURED);
    Files.writeString(dir.resolve("meta/had-security"), "corrupt");

    assertRefused(HAD_SECURITY, dir);
    serve(dir, SECURED);
    serve(dir, OPEN);
  }

  @Test
  void anArchiveKeepsTheMarkOfSecurityAndNeedsNoBucket() throws Exception {
    Path restored = dir.resolve("restored");
    try (var broker = owner(dir.resolve("data"), SECURED)) {
      new Restore(new LocalDisk(), restored).run(new ByteArrayInputStream(broker.archive()));
    }

    assertRefused(HAD_SECURITY, restored);
    serve(restored, SECURED);
  }

  @Test
  void aRecoveryPointKeepsTheMarkOfSecurity() throws Exception {
    Path data = dir.resolve("data");
    owner(data).close();
    owner(data, SECURED).close();
    Path restored = dir.resolve("restored");

    var refused = assertThrows(StartRefused.class, () -> owner(restored, "bucket.restore", "true"));

    assertTrue(refused.getMessage().contains(HAD_SECURITY), refused::getMessage);
    try (var log = new LogLines(LossRecovery.class.getName())) {
      owner(restored, with(SECURED, "bucket.restore", "true")).close();
      assertTrue(log.lines().toString().contains("has lost nothing"), log.lines()::toString);
    }
  }

  @Test
  void dataThatHadABucketNeedsAUrlUntilItIsDropped() throws Exception {
    owner(dir).close();

    String refusal = refusal(dir);
    assertTrue(refusal.contains(HAD_BUCKET), refusal);
    assertTrue(refusal.contains("--bucket URL") && refusal.endsWith("--bucket none"), refusal);

    serve(dir, NO_BUCKET);
    serve(dir);
    owner(dir).close();
    assertRefused(HAD_BUCKET, dir);
  }

  @Test
  void olderDataThatOwnsAPrefixCountsAsHavingABucket() throws Exception {
    owner(dir).close();
    Files.delete(dir.resolve("meta/had-bucket"));

    assertRefused(HAD_BUCKET, dir);
    serve(dir, NO_BUCKET);
    serve(dir);
  }

  @Test
  void aRestoreNeedsTheBucketOnlyIfItHasClaimedIt() throws Exception {
    try (var broker = owner(dir.resolve("data"))) {
      broker.createTopic("kept", 1);
    }

    try (var drill = EmbeddedBroker.start(restore("drill", false))) {
      assertInstanceOf(Result.Done.class, drill.controls().topics().describe("kept"));
    }
    assertRefused(HAD_BUCKET, restore("claimed", true));
  }

  @Test
  void oneRefusalNamesBothSettings() throws Exception {
    owner(dir, SECURED).close();

    String both = refusal(dir);
    assertTrue(both.contains(HAD_SECURITY) && both.contains(HAD_BUCKET), both);
    assertFalse(refusal(dir, OPEN).contains(HAD_SECURITY));
    assertFalse(refusal(dir, NO_BUCKET).contains(HAD_BUCKET));
  }

  @Test
  void aMarkThatDoesNotFitOnTheDiskIsLeftToTheNextStart() {
    try (var log = new LogLines(DataMarks.class.getName());
        var broker = EmbeddedBroker.start(dir)) {
      broker.fillDiskFor(file -> file.endsWith("had-security.tmp"));
      broker.restart(SECURED);

      assertTrue(broker.controls().security().enabled());
      assertEquals(1, log.lines().size(), log.lines()::toString);
    }
    serve(dir, SECURED);
    assertRefused(HAD_SECURITY, dir);
  }

  private EmbeddedBroker owner(Path data, String... settings) throws Exception {
    var broker = EmbeddedBroker.start(data, objects::newClient, settings);
    EngineBench.await(
        () -> broker.controls().bucket().orElseThrow().status().ownership() == Ownership.OWNER);
    return broker;
  }

  private Path restore(String name, boolean claim) throws IOException {
    var points = new BucketRestore(objects.newClient(), Runnable::run, System::nanoTime);
    new Restore(new LocalDisk(), dir.resolve(name)).run(points.open(claim));
    return dir.resolve(name);
  }

  private static void serve(Path data, String... settings) {
    EmbeddedBroker.start(data, settings).close();
  }

  private static String refusal(Path data, String... settings) {
    return assertThrows(StartRefused.class, () -> serve(data, settings)).getMessage();
  }

  private static void assertRefused(String cause, Path data, String... settings) {
    String refusal = refusal(data, settings);
    assertTrue(refusal.contains(cause), refusal);
  }

  private static String[] with(String[] settings, String... more) {
    return Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new);
  }
}
