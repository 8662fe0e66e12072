package io.minikafka.broker.health;

import static io.minikafka.broker.health.Finding.Severity.BROKEN;
import static io.minikafka.broker.health.Finding.Severity.RISKY;
import static io.minikafka.broker.health.Finding.Severity.UNCHECKED;
import static io.minikafka.security.acl.Access.UNRESTRICTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.TopicPartition;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.broker.logs.LastBackup;
import io.minikafka.caller.Caller;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.directory.MetaStore;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.partition.FakeStores;
import io.minikafka.result.Result;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.acl.Access;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChecksTest {
  @Test
  void aFillingDiskIsARiskAndThenBroken() {
    assertEquals(List.of(), withFreePercent(20));
    assertEquals(List.of(RISKY), withFreePercent(19));
    assertEquals(List.of(BROKEN), withFreePercent(4));
  }

  @Test
  void aRetentionHoldIsReportedOnlyIfItDeletesSomething() {
    assertEquals(List.of(), holding(0));
    assertTrue(holding(3).getFirst().message().contains("3 records will be deleted"));
  }

  @Test
  void theProblemsOfAClusterAreListed() {
    var status =
        new ClusterStatus(
            "c", 2, List.of(), new ClusterStatus.Unreachable("no quorum"), Optional.empty(), 0);
    assertEquals(
        "Cluster: the storage nodes cannot be checked: no quorum",
        StorageChecks.cluster(status).getFirst().message());
    assertEquals(
        List.of(UNCHECKED), severities(StorageChecks.disk(status, Optional.empty(), () -> "")));
  }

  @Test
  void onlyLongTransactionsAreReportedAndTheWorstSurviveASummary() {
    List<Finding> found =
        Finding.summarize(
            Stream.of(59, 60, 61, 62, 63, 301)
                .flatMap(
                    age -> ClientChecks.transaction("t", Duration.ofSeconds(age), UNRESTRICTED)));
    assertEquals(List.of(BROKEN, RISKY, RISKY), severities(found));
    assertTrue(found.getLast().message().endsWith("There are 2 more like this."), found::toString);
  }

  @Test
  void aShortRetentionIsReportedOnlyForAGroupThatIsBehind() {
    assertEquals(List.of(), lag(2, 598, UNRESTRICTED));
    assertEquals(
        List.of("Group g has unread records that retention may delete in 30s."),
        lag(570, 30, UNRESTRICTED));
  }

  @Test
  void otherUsersGroupsAndTransactionsAreHidden() {
    Access alice =
        TestSecurity.of(true, new FakeStores().meta(), new HandTimers())
            .access(new Caller(1, "alice", "", "127.0.0.1"));
    assertEquals(List.of(), lag(570, 30, alice));
    assertEquals(0, ClientChecks.transaction("t", Duration.ofHours(1), alice).count());
  }

  @Test
  void aCheckThatStallsOrFailsIsNotAPass() {
    var timers = new HandTimers();
    var run = new CheckRun();
    run.add(Check.TLS, CompletableFuture.completedFuture(Result.done(List.of())));
    run.add(Check.LAG, new CompletableFuture<>());
    run.add(Check.BROKER, new CompletableFuture<>());
    run.add(Check.DISK, CompletableFuture.failedFuture(new IllegalStateException("injected")));
    var report = run.report(timers, Duration.ofSeconds(3));
    timers.advanceMs(3_000);
    assertEquals(List.of(BROKEN, UNCHECKED, UNCHECKED), severities(report.resultNow().findings()));
    assertEquals(List.of(Check.TLS), report.resultNow().passed());
  }

  @Test
  void theLastBackupKeepsItsFormat() throws IOException {
    MetaStore meta = new FakeStores().meta();
    Instant time = Instant.ofEpochMilli(0x0102030405L);
    LastBackup.save(meta, Instant.EPOCH);
    LastBackup.save(meta, time);
    assertEquals(
        ByteBuffer.wrap(HexFormat.of().parseHex("0504030201000000")),
        meta.read("last-backup").orElseThrow().value());
    assertEquals(Optional.of(time), LastBackup.load(meta));
  }

  @Test
  void theManualHasEveryCheckAndEveryPageThatAFindingNames() throws IOException {
    String manual = Files.readString(Path.of("docs/operate/doctor.md"));
    for (Check check : Check.values()) {
      assertTrue(manual.contains("`" + check.id() + "`"), check.id());
    }
    var page = Pattern.compile("\"(?:docs/)?([\\w/-]+\\.md)#?([\\w-]*)\"");
    try (var broker = Files.list(Path.of("src/broker/src/main/java/io/minikafka/broker/health"));
        var cli = Files.list(Path.of("src/cli/src/main/java/io/minikafka/cli/doctor"))) {
      for (Path source : Stream.concat(broker, cli).toList()) {
        for (var link : page.matcher(Files.readString(source)).results().toList()) {
          String text =
              Files.readString(Path.of("docs", link.group(1)))
                  .toLowerCase(Locale.ROOT)
                  .replace(' ', '-');
          assertTrue(
              link.group(2).isEmpty() || text.contains("#-" + link.group(2) + "\n"), link.group());
        }
      }
    }
  }

  @Test
  void retentionIsNoRiskInAPartitionWithoutACommit() {
    assertEquals(List.of(), lag(Optional.empty(), 7200, 60, UNRESTRICTED));
    assertEquals(1, lag(7200, 60, UNRESTRICTED).size());
  }

  @Test
  void segmentsThatLevelOffAtTheirShareAreNotARisk() {
    for (double usage : List.of(0.95, 1.0, 1.37)) {
      assertEquals(List.of(), withSegmentUsage(usage));
    }
    assertEquals(List.of(RISKY), withSegmentUsage(1.51));
  }

  @Test
  void namesTheTopicThatForgetsJobIdsSoonest() {
    var windows = Map.of("mails", Duration.ofMinutes(20), "orders", Duration.ofSeconds(90));
    var readings =
        new HealthSources.Readings(Map.of(), 0, Optional.empty(), Duration.ZERO, 0, windows);
    List<Finding> found = LimitChecks.check(List.of(), readings, UNRESTRICTED);
    assertEquals(List.of(RISKY), severities(found));
    assertTrue(found.toString().contains("'orders' forgets job IDs after 90 s"), found::toString);
  }

  private static List<Finding.Severity> withSegmentUsage(double usage) {
    return severities(
        LimitChecks.check(
            List.of(),
            new HealthSources.Readings(
                Map.of(), usage, Optional.empty(), Duration.ZERO, 0, Map.of()),
            UNRESTRICTED));
  }

  private static List<Finding.Severity> severities(List<Finding> findings) {
    return findings.stream().map(Finding::severity).toList();
  }

  private static List<Finding.Severity> withFreePercent(int percent) {
    var status =
        new ClusterStatus(
            "c",
            1,
            List.of(),
            new ClusterStatus.SingleNode(),
            Optional.of(new Capacity(percent, 100)),
            0);
    return severities(StorageChecks.disk(status, Optional.empty(), () -> ""));
  }

  private static List<Finding> holding(long records) {
    return BrokerChecks.retentionHold(
        Optional.of(
            new HeldDeletions(
                List.of("the clock jumped"), Optional.empty(), records, 0, List.of(), 0, 0, false)),
        UNRESTRICTED);
  }

  private static List<String> lag(long behindS, long untilDeletionS, Access access) {
    return lag(Optional.of(new CommittedOffset(0, 0, 0, "")), behindS, untilDeletionS, access);
  }

  private static List<String> lag(
      Optional<CommittedOffset> commit, long behindS, long untilDeletionS, Access access) {
    var none = OptionalLong.empty();
    var partition =
        new PartitionLag(
            new TopicPartition("t", 0),
            "",
            commit,
            0,
            1,
            none,
            OptionalLong.of(behindS * 1000),
            0,
            OptionalLong.of(untilDeletionS * 1000),
            none,
            "",
            Optional.empty(),
            none,
            0);
    return ClientChecks.lag("g", _ -> false, List.of(partition), access)
        .map(Finding::message)
        .toList();
  }
}
