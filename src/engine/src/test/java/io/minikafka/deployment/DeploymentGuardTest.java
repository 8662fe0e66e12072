package io.minikafka.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.deployment.DeploymentGuard.Access;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeploymentGuardTest {
  private static final String STORED =
      """
      name=prod
      fingerprint=6bdb262b0201
      storage-nodes=false
      point-interval-ms=60000
      taken-over=false
      barred=
      token=f0ae178e992c
      """;

  @TempDir Path dir;
  private final MemoryBucket bucket = new MemoryBucket();
  private Path lastFile;

  @Test
  void storesTheseBytesAlsoWithoutConditionalWrites() throws IOException {
    var puts = new AtomicInteger();
    bucket.hook((operation, _) -> {
      if (operation == RequestCounters.Operation.PUT && puts.incrementAndGet() == 1) {
        throw new BucketException(
            BucketException.Kind.REFUSED, "501", null, BucketException.Detail.NO_CONDITIONS);
      }
      return MemoryBucket.Fault.NONE;
    });
    running("prod", "east\n", "").record(false);

    assertEquals(STORED, stored());
    assertEquals(2, puts.get());
  }

  @Test
  void aTakeoverStopsTheOwnerAndWorksOnce() throws IOException {
    DeploymentGuard east = running("prod", "east", "");
    String toWest = takeOverValue(guard("prod", "west", ""));
    DeploymentGuard west = running("prod", "west", toWest);

    assertThrows(ForeignDataException.class, () -> east.record(true));
    assertRefused(guard("copy", "west", toWest));
    running("prod", "east", "other@1, " + takeOverValue(east));
    assertRefused(west);
    assertRefused(guard("prod", "west", toWest));
  }

  @Test
  void aRotationKeepsTheOwnerButACommonRootAdmitsNoCopy() throws IOException {
    String root = ca("root");
    String old = ca("old");
    String next = ca("next");
    running("prod", root + old, "");

    assertRefused(guard("prod", root + next, ""));
    running("prod", "\uFEFF# bundle\n" + (next + root + old).replace("\n", "\r\n"), "");
    running("prod", root + next, "");
    assertRefused(guard("prod", root + old, ""));
  }

  @Test
  void runningBrokersAndAVolumeOutlastAnyChangeOfTheFingerprint() throws IOException {
    DeploymentGuard late = running("prod", "first", "");
    DeploymentGuard early = running("prod", "first", "");
    Files.writeString(lastFile, "second");
    early.record(false);
    late.record(false);
    Files.delete(lastFile);
    early.record(false);
    assertEquals(Access.OWNER, guard("prod", "second", "").check(false));

    guard("prod", "third", "").record(true);
    assertEquals(Access.OWNER, guard("prod", "third", "").check(false));
  }

  @Test
  void aRunningBrokerWithoutANameStopsOnlyForATakeover() throws IOException {
    DeploymentGuard unnamed = running("", "", "");
    assertEquals(Map.of(), bucket.objects());
    running("prod", "", "");
    unnamed.record(false);
    assertRefused(guard("", "", ""));

    running("other", "", takeOverValue(guard("other", "", "")));
    assertRefused(unnamed);
  }

  @Test
  void theOwnerWritesALostRecordAgainAndATruncatedOneAdmitsNoCopy() throws IOException {
    DeploymentGuard owner = running("prod", "east", "");
    bucket.delete("deployment");
    owner.record(false);
    assertEquals(STORED, stored());

    for (int length = 0; length < STORED.length(); length++) {
      bucket.put("deployment", STORED.substring(0, length).getBytes(UTF_8));
      assertRefused(guard("prod", "west", ""));
      owner.record(false);
      assertEquals(Access.OWNER, guard("prod", "east", "").check(false));
    }
  }

  @Test
  void wrongSettingsAreErrors() {
    assertThrows(IllegalArgumentException.class, () -> guard("a\nname=b", "", ""));
    assertThrows(IllegalArgumentException.class, () -> guard("", "", "prod@1"));
    for (String content : List.of(" \n", "-----BEGIN CERTIFICATE-----\nMIIB")) {
      var error = assertThrows(IOException.class, () -> running("prod", content, ""));
      assertTrue(error.getMessage().contains("fingerprint-file"), error::getMessage);
    }
  }

  private String stored() {
    return new String(bucket.objects().get("deployment"), UTF_8);
  }

  private String ca(String name) throws IOException {
    return Files.readString(TestCertificate.ca(dir, name, TestCertificate.EC).cert());
  }

  private static String assertRefused(DeploymentGuard guard) {
    return assertThrows(ForeignDataException.class, () -> guard.record(false)).getMessage();
  }

  private static String takeOverValue(DeploymentGuard refused) {
    return assertRefused(refused).replaceFirst(".*take-over=(\\S+).*", "$1");
  }

  private DeploymentGuard running(String name, String site, String takeOver) throws IOException {
    DeploymentGuard guard = guard(name, site, takeOver);
    guard.record(false);
    return guard;
  }

  private DeploymentGuard guard(String name, String site, String takeOver) throws IOException {
    lastFile = Files.writeString(Files.createTempFile(dir, "site", ""), site);
    Optional<Path> file = site.isEmpty() ? Optional.empty() : Optional.of(lastFile);
    return new DeploymentGuard(
        new Deployment(name, file, takeOver, bucket.toString(), false, 60_000),
        new BucketOwnerStore(bucket));
  }
}
