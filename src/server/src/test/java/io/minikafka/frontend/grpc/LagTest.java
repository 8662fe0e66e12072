package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.group.LagCommand;
import io.minikafka.disk.LocalDisk;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.result.GroupResult;
import io.minikafka.monitoring.GroupGauges;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Fixtures;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Lag is never negative, and the same whoever is asked: Describe, WatchLag, List for the sums, the
 * command line, and the metrics.
 */
@QuarkusTest
@Timeout(60)
@TestProfile(FakeBrokerProfile.class)
class LagTest {
  private static final String GROUP = "billing";
  private static final long SESSION_MS = 600_000;

  /** One record fills a segment, so that retention has something to take. */
  private static final Map<String, String> SMALL_SEGMENTS =
      Map.of("segment.bytes", "1024", "retention.ms", "20000");

  @Inject FakeBroker broker;

  @TestHTTPResource URI http;

  @TempDir Path directory;

  private ControlPlane client;
  private GroupServiceGrpc.GroupServiceBlockingStub groups;

  @BeforeEach
  void start() throws IOException {
    at(0);
    start(directory.resolve("data"));
    client = new ControlPlane(http);
    groups = GroupServiceGrpc.newBlockingStub(client.channel);
  }

  @AfterEach
  void end() throws IOException {
    client.close();
    broker.close();
  }

  private void start(Path data) throws IOException {
    broker.restart(data, new LocalDisk());
    broker.startGroups();
  }

  private void at(long seconds) {
    broker.setTime(Instant.ofEpochSecond(seconds));
  }

  private void create(String topic, int partitions, Map<String, String> settings) {
    client.topics.create(client.request(topic, partitions).putAllSettings(settings).build());
  }

  private Partition partition(String topic, int partition) {
    return broker.topic(topic).orElseThrow().partition(partition).orElseThrow();
  }

  private void append(String topic, int partition, int valueBytes) {
    append(topic, partition, valueBytes, Durability.FLUSHED);
  }

  private void append(String topic, int partition, int valueBytes, Durability durability) {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition(topic, partition).append(Fixtures.batch(1, valueBytes), durability, result::complete);
    assertTrue(result.join() instanceof AppendResult.Appended, result::toString);
  }

  /** Commits without being a member, as a tool does. */
  private void commit(String group, String topic, int partition, long offset) {
    var part = new NativeRequest.CommitPart(partition(topic, partition).id(), 0, offset, 0, "");
    GroupResult result =
        broker.ask(ticket ->
            new NativeRequest.Commit(
                ticket,
                FakeBroker.CONNECTION,
                group,
                "",
                List.of(part),
                broker.groups().logEnds()));
    assertTrue(
        result instanceof NativeResult.Committed committed && committed.written(),
        result::toString);
  }

  private void join(String group, String member, String topic) {
    broker.ask(ticket ->
        new NativeRequest.Join(
            ticket,
            FakeBroker.CONNECTION,
            1,
            group,
            member,
            "",
            SESSION_MS,
            SESSION_MS,
            "",
            List.of(topic)));
  }

  private GroupServiceDescribeResponse describe() {
    return groups.describe(GroupServiceDescribeRequest.newBuilder().setGroup(GROUP).build());
  }

  /** Of the only partition. */
  private PartitionLag only() {
    assertEquals(1, describe().getPartitionsCount());
    return describe().getPartitions(0);
  }

  /** One record a second, the first at 0 s. */
  private void appendEverySecond(int records, int valueBytes) {
    for (int i = 0; i < records; i++) {
      at(i);
      append("orders", 0, valueBytes);
    }
  }

  /**
   * @param expected "topic-partition records seconds", with a dash where a number is not known
   */
  private void assertLag(String... expected) {
    List<String> lines = List.of(expected);
    assertEquals(lines, described(), "Describe");
    assertEquals(lines, watched(), "WatchLag");
    assertEquals(lines, printed(), "the command line");
    Map<String, String> measured = measured();
    Map<String, String> known = new TreeMap<>();
    List<PartitionLag> partitions = describe().getPartitionsList();
    for (int i = 0; i < lines.size(); i++) {
      String[] words = lines.get(i).split(" ", -1);
      if (!words[1].equals("-") && partitions.get(i).hasCommittedOffset()) {
        known.put(words[0], words[1] + " " + (words[2].equals("-") ? "NaN" : words[2]));
      }
    }
    assertEquals(known, measured, "the metrics");
    Group listed = groups.list(GroupServiceListRequest.getDefaultInstance()).getGroups(0);
    assertEquals(
        lines.stream()
            .map(line -> line.split(" ")[1])
            .filter(lag -> !lag.equals("-"))
            .mapToLong(Long::parseLong)
            .sum(),
        listed.getTotalLagRecords());
    assertEquals(
        lines.stream().filter(line -> line.split(" ")[1].equals("-")).count(),
        listed.getUnknownLagPartitionCount());
    assertEquals(describe().getGroup(), listed);
  }

  private List<String> described() {
    return describe().getPartitionsList().stream().map(LagTest::line).toList();
  }

  private List<String> watched() {
    var looks =
        groups
            .withDeadlineAfter(20, TimeUnit.SECONDS)
            .watchLag(GroupServiceWatchLagRequest.newBuilder().addGroups(GROUP).build());
    return looks.next().getGroups(0).getPartitionsList().stream().map(LagTest::line).toList();
  }

  private static String line(PartitionLag lag) {
    assertTrue(lag.getLagRecords() >= 0 && lag.getDeletedUnreadRecords() >= 0, lag.toString());
    return "%s-%d %s %s"
        .formatted(
            lag.getTopic(),
            lag.getPartition(),
            lag.hasLagRecords() ? lag.getLagRecords() : "-",
            lag.hasLagTime() ? seconds(lag.getLagTime()) : "-");
  }

  private static String seconds(Duration duration) {
    return seconds(duration.getSeconds() + duration.getNanos() / 1e9);
  }

  private static String seconds(double seconds) {
    return String.format(Locale.ROOT, "%.3f", seconds);
  }

  private List<String> printed() {
    StringWriter out = new StringWriter();
    Class<?> lag = LagCommand.class;
    int exit =
        new CommandLine(lag)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setOut(new PrintWriter(out, true))
            .execute(GROUP, "--admin", http.getHost() + ":" + http.getPort());
    assertEquals(0, exit);
    return out.toString()
        .lines()
        .skip(1)
        .filter(line -> !line.startsWith("total: "))
        .map(line -> line.split(" +"))
        .map(cells -> cells[1] + "-" + cells[2] + " " + cells[5] + " " + cells[6])
        .toList();
  }

  private Map<String, String> measured() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new GroupGauges(registry, broker.groups(), 100, 1 << 20, InstantSource.system(), Long.MAX_VALUE)
        .refresh(broker.inspection())
        .join();
    Map<String, String> measured = new TreeMap<>();
    registry
        .find("minikafka.group.lag.records")
        .gauges()
        .forEach(records -> {
          String topic = String.valueOf(records.getId().getTag("topic"));
          String partition = String.valueOf(records.getId().getTag("partition"));
          double seconds =
              registry
                  .get("minikafka.group.lag")
                  .tags("topic", topic, "partition", partition)
                  .gauge()
                  .value();
          measured.put(topic + "-" + partition, (long) records.value() + " " + seconds(seconds));
        });
    return measured;
  }

  private double uncommitted() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new GroupGauges(registry, broker.groups(), 100, 1 << 20, InstantSource.system(), Long.MAX_VALUE)
        .refresh(broker.inspection())
        .join();
    return registry.get("minikafka.group.uncommitted.partitions").gauge().value();
  }

  @Test
  void consumerThatStoppedAfterFiveOfTenSecondsIsFiveSecondsBehind() {
    create("orders", 1, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 0, 5);
    at(10);
    assertLag("orders-0 5 5.000");
    at(12);
    assertLag("orders-0 5 7.000");
  }

  @Test
  void lagIsZeroWhenEverythingIsConsumed() {
    create("orders", 2, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 0, 10);
    commit(GROUP, "orders", 1, 0);
    at(100);
    assertLag("orders-0 0 0.000", "orders-1 0 0.000");
  }

  @Test
  void retentionPastTheCommitLeavesTheLagOfTheRemainingRecords() {
    create("orders", 1, SMALL_SEGMENTS);
    appendEverySecond(10, 900);
    commit(GROUP, "orders", 0, 2);
    at(10);
    assertLag("orders-0 8 8.000");
    assertEquals(0, only().getDeletedUnreadRecords());
    assertEquals(
        "12.001", seconds(only().getTimeUntilDeletion()), "20 s and 1 ms after it was appended");

    at(25);
    awaitRetention(5);
    assertLag("orders-0 5 20.000");
    assertEquals(5, only().getLogStartOffset());
    assertEquals(3, only().getDeletedUnreadRecords());
    assertEquals("0.001", seconds(only().getTimeUntilDeletion()));
    at(26);
    assertEquals("0.000", seconds(only().getTimeUntilDeletion()), "it is due");
    awaitRetention(6);
    assertLag("orders-0 4 20.000");
  }

  private void awaitRetention(long start) {
    FakeBroker.await(
        "the log starts at " + start,
        () -> {
          broker.timers().advanceMs(3_000);
          return partition("orders", 0).snapshot().start() == start;
        });
  }

  @Test
  void retentionOfAllUnreadRecordsLeavesNoLag() {
    create("orders", 1, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 0, 2);
    trim(10);
    assertLag("orders-0 0 0.000");
    assertEquals(8, only().getDeletedUnreadRecords());
    assertFalse(only().hasTimeUntilDeletion());
  }

  private void trim(long offset) {
    try {
      partition("orders", 0).trimTo(offset);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void bytesUntilDeletionAreReportedUnderSizeRetention() {
    create("orders", 1, Map.of("segment.bytes", "1024", "retention.bytes", "20000"));
    appendEverySecond(10, 900);
    commit(GROUP, "orders", 0, 2);
    long batchBytes = partition("orders", 0).maintenance().stats().orElseThrow().bytes() / 10;
    assertEquals(20_000 - 7 * batchBytes, only().getBytesUntilDeletion());
    commit(GROUP, "orders", 0, 10);
    assertFalse(only().hasBytesUntilDeletion());
  }

  /** What a power loss leaves of a topic whose records are not forced. */
  @Test
  void truncationBelowTheCommitLeavesNoLag() throws IOException {
    create("orders", 1, Map.of());
    for (int i = 0; i < 10; i++) {
      append("orders", 0, 10, Durability.WRITTEN);
    }
    commit(GROUP, "orders", 0, 10);
    String id = partition("orders", 0).id().topicId().toString();
    Path left = directory.resolve("left");
    copy(directory.resolve("data"), left);
    broker.close();
    Path log;
    try (Stream<Path> files = Files.walk(left)) {
      log =
          files
              .filter(file -> file.toString().contains(id) && file.toString().endsWith(".log"))
              .findFirst()
              .orElseThrow();
    }
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.setLength(file.length() / 2);
    }
    start(left);
    assertEquals(5, partition("orders", 0).highWatermark());
    assertLag("orders-0 0 0.000");
    assertEquals(5, only().getCommittedOffset());
    at(60);
    append("orders", 0, 10);
    at(63);
    assertLag("orders-0 1 3.000");
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> walk = Files.walk(from)) {
      files = walk.toList();
    }
    for (Path file : files) {
      Files.copy(file, to.resolve(from.relativize(file).toString()));
    }
  }

  @Test
  void recreatedTopicInheritsNoCommitOrLag() {
    create("orders", 1, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 0, 8);
    Fixtures.done(broker.topics().delete("orders", false).join());
    create("orders", 1, Map.of());
    join(GROUP, "m1", "orders");
    assertLag("orders-0 0 0.000");
    at(20);
    append("orders", 0, 10);
    assertLag("orders-0 1 0.000");
    assertFalse(only().hasCommittedOffset());
  }

  @Test
  void commitInARecreatedTopicCountsFromItsOwnBeginning() {
    create("orders", 1, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 0, 8);
    assertLag("orders-0 2 1.000");
    Fixtures.done(broker.topics().delete("orders", false).join());
    create("orders", 1, Map.of());
    at(20);
    append("orders", 0, 10);
    commit(GROUP, "orders", 0, 0);
    at(24);
    assertLag("orders-0 1 4.000");
  }

  @Test
  void partitionWithoutACommitLagsFromTheLogStart() {
    create("orders", 2, Map.of());
    appendEverySecond(10, 10);
    join(GROUP, "m1", "orders");
    trim(2);
    assertLag("orders-0 8 7.000", "orders-1 0 0.000");
    assertEquals(0, only0().getDeletedUnreadRecords());
    assertFalse(only0().hasCommittedOffset());
    assertEquals("m1", only0().getOwner());
    assertEquals(10, only0().getHighWatermark());
    assertEquals(2, uncommitted());
    assertEquals(7, describe().getGroup().getMaxLagTime().getSeconds());
  }

  @Test
  void stoppedGroupLagsInEveryPartitionOfItsTopics() {
    create("orders", 2, Map.of());
    create("other", 1, Map.of());
    appendEverySecond(10, 10);
    commit(GROUP, "orders", 1, 0);
    assertLag("orders-0 10 9.000", "orders-1 0 0.000");
  }

  @Test
  void groupsWithoutMembersLagInEveryPartitionOfAWideTopic() {
    create("orders", 202, Map.of());
    List.of(7, 9, 9).forEach(partition -> append("orders", partition, 10));
    commit(GROUP, "orders", 0, 0);
    assertEquals(202, describe().getPartitionsCount());
    assertEquals(3, describe().getGroup().getTotalLagRecords());

    for (int i = 0; i < 29; i++) {
      commit("abandoned-" + i, "orders", 0, 0);
    }
    var parts = groups.watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
    List<PartitionLag> entries = new ArrayList<>();
    for (boolean more = true; more; ) {
      var part = parts.next();
      part.getGroupsList().forEach(group -> entries.addAll(group.getPartitionsList()));
      more = part.getMore();
    }
    assertEquals(30 * 3, entries.stream().mapToLong(PartitionLag::getLagRecords).sum());
    assertEquals(
        30 * 202, entries.stream().mapToInt(one -> 1 + one.getOmittedPartitionCount()).sum());
    assertEquals(25 * 202 + 5 * 2, entries.size());
  }

  @Test
  void runningGroupLagsInEveryPartitionOfAWideTopic() {
    create("orders", 102, Map.of());
    join(GROUP, "m1", "orders");
    assertEquals(102, describe().getPartitionsCount());
  }

  private PartitionLag only0() {
    return describe().getPartitions(0);
  }

  @Test
  void corruptRecordHasALagInRecordsAndNoAge() throws IOException {
    create("orders", 1, SMALL_SEGMENTS);
    appendEverySecond(4, 900);
    commit(GROUP, "orders", 0, 1);
    String id = partition("orders", 0).id().topicId().toString();
    broker.close();
    List<Path> segments = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      files
          .filter(file -> file.toString().contains(id) && file.toString().endsWith(".log"))
          .sorted()
          .forEach(segments::add);
    }
    try (RandomAccessFile file = new RandomAccessFile(segments.get(1).toFile(), "rw")) {
      file.setLength(300);
    }
    start(directory.resolve("data"));
    at(10);
    assertLag("orders-0 3 -");
  }
}
