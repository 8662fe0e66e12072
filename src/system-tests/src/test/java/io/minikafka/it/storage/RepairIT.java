package io.minikafka.it.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Slow;
import io.minikafka.text.LossAdvice;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files of a real broker, harmed behind its back: verify finds exactly that, repair gives it up,
 * and everything else is served, also by the next broker.
 */
@Timeout(240)
class RepairIT {
  /** Offsets of a batch; a segment holds two. */
  private static final int BATCH = 5;

  private static final int RECORDS = 40;

  @TempDir Path dir;
  private CommandLineRig rig;
  private String topicId;

  @BeforeEach
  void start() throws Exception {
    rig = new CommandLineRig(dir);
  }

  @AfterEach
  void stop() {
    rig.close();
  }

  private Path data() {
    return dir.resolve("data");
  }

  private void restart() throws Exception {
    rig.broker().terminate();
    rig.startAgain();
  }

  private void written() throws Exception {
    rig.ok("topic", "create", "t", "--config", "segment.bytes=3600");
    topicId = describe("t").getTopic().getId();
    for (int i = 0; i < RECORDS / BATCH; i++) {
      append();
    }
  }

  private void append() {
    LogServiceAppendRequest.Builder request = LogServiceAppendRequest.newBuilder().setTopic("t");
    for (int i = 0; i < BATCH; i++) {
      request.addRecords(AppendRecord.newBuilder().setValue(ByteString.copyFrom(new byte[300])));
    }
    ManagedChannel channel = channel();
    try {
      LogServiceGrpc.newBlockingStub(channel).append(request.build());
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel channel() {
    return ManagedChannelBuilder.forAddress("127.0.0.1", rig.broker().httpPort())
        .usePlaintext()
        .build();
  }

  /** The file of our partition that begins with an offset. */
  private Path segment(long base) {
    return data().resolve(topicId, "0", "%020d.log".formatted(base));
  }

  private static void flip(Path file, long position) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(position);
      int value = out.read();
      out.seek(position);
      out.write(value ^ 16);
    }
  }

  @Test
  void aFlippedBitUnderARunningBrokerIsFoundNamedAndSkipped() throws Exception {
    written();
    assertEquals(0, rig.run("log", "verify", "t").exitCode());
    Path file = segment(10);
    flip(file, Files.size(file) / 2 + 200);

    Launcher.Result found = rig.run("log", "verify", "t", "0");
    assertEquals(1, found.exitCode(), found::err);
    List<String> lines = found.out().lines().toList();
    assertEquals(2, lines.size(), found::out);
    assertTrue(lines.getFirst().startsWith("t-0: offsets 15 to 19 are corrupt: "), found::out);
    assertTrue(rig.ok("topic", "describe", "t").contains("t-0: offsets 15 to 19 are corrupt"));
    assertTrue(rig.ok("log", "segments", "t", "0").contains("sealed, corrupt"));
    Launcher.Result tail = rig.run("log", "tail", "t", "0", "--from", "0", "--output", "json");
    assertEquals(1, tail.exitCode());
    assertEquals(15, tail.out().lines().count());
    assertTrue(tail.err().contains("offsets 15 to 19 of t-0 are corrupt"), tail::err);

    damageIsPassedOver();

    assertEquals(2, rig.run("log", "repair", "t", "0", "--skip", "17").exitCode(), "nobody to ask");
    String plan = rig.ok("log", "repair", "t", "0", "--skip", "17", "--dry-run");
    assertTrue(plan.startsWith("t-0: offsets 15 to 19 (5) would be discarded"), plan);
    assertEquals(1, rig.run("log", "verify", "t").exitCode(), "a dry run repairs nothing");
    String done = rig.ok("log", "repair", "t", "0", "--skip", "17", "--yes");
    assertTrue(done.startsWith("t-0: offsets 15 to 19 (5) were discarded"), done);
    assertTrue(done.contains("quarantine/"), done);
    isServedBut(15, 20, RECORDS);
    String verified = rig.ok("log", "verify", "t");
    assertTrue(verified.contains("offsets 15 to 19 were skipped by a repair"), verified);
    assertTrue(metric("minikafka_repairs_total").contains("1"));

    restart();
    isServedBut(15, 20, RECORDS);
    rig.ok("log", "verify", "t");
    assertFalse(rig.ok("topic", "describe", "t").contains("corrupt"));
    append();
    isServedBut(15, 20, RECORDS + BATCH);
  }

  @Test
  void corruptionThatAReaderFindsFirstIsReportedByTheBrokerAndCanBeSkipped() throws Exception {
    written();
    Path file = segment(10);
    long batch = Files.size(file) / 2;
    flip(file, batch + 96 + 2 * 328 + 100);
    flip(segment(20), 81);

    Launcher.Result refused = rig.run("consume", "t", "--format", "%o\\n");
    assertEquals(1, refused.exitCode());
    assertEquals(17, refused.out().lines().count(), refused::out);
    assertEquals(
        "minikafka consume: t-0: offsets 17 to 19 are corrupt; to skip them, use --skip-damage"
            + " or run consume t --partition 0 --from 20\n",
        refused.err());
    Launcher.Result passed = rig.run("consume", "t", "--skip-damage", "--group", "reader");
    assertEquals(0, passed.exitCode(), passed::err);
    assertEquals(
        """
        t-0: offsets 15 to 19 are corrupt and were skipped
        t-0: offsets 20 to 24 are corrupt and were skipped
        """,
        passed.err());
    assertTrue(
        rig.ok("offsets", "t", "--group", "reader", "--output", "json")
            .contains("\"committedOffset\":" + RECORDS));
    assertTrue(rig.ok("log", "segments", "t", "0").contains("sealed, corrupt"));
  }

  @Test
  @Slow
  void aCorruptBatchHeaderHidesOnlyItsBatch() throws Exception {
    written();
    restart();
    smash(segment(30), 0, 120);
    smash(segment(10), 0, 60);

    Launcher.Result passed = rig.run("consume", "t", "--skip-damage", "--format", "%o\\n");

    assertEquals(0, passed.exitCode(), passed::err);
    assertEquals(
        """
        t-0: offsets 10 to 14 are corrupt and were skipped
        t-0: offsets 30 to 34 are corrupt and were skipped
        """,
        passed.err());
    assertEquals(RECORDS - 2 * BATCH, passed.out().lines().count());
    append();
    assertTrue(
        rig.run("consume", "t", "--from", "35", "--format", "%o\\n").out().startsWith("35\n"));
  }

  private static void smash(Path file, int position, int bytes) throws IOException {
    for (int i = 0; i < bytes; i++) {
      flip(file, position + i);
    }
  }

  @Test
  @Slow
  void onATerminalThePlanIsShownForConfirmationAndJsonHasOnlyTheResult() throws Exception {
    boolean there = Files.isExecutable(Path.of("/usr/bin/script"));
    if (!there) {
      System.out.println("skipped: no /usr/bin/script to make a terminal with");
    }
    assumeTrue(there);
    written();
    Path file = segment(10);
    flip(file, Files.size(file) / 2 + 200);
    rig.run("log", "verify", "t");

    String no = rig.typed("n", "log repair t 0 --skip 17");
    assertTrue(no.contains("t-0: offsets 15 to 19 (5) would be discarded"), no);
    assertTrue(no.contains("Apply this repair? [y/N]"), no);
    assertTrue(no.contains("no changes made"), no);
    assertEquals(1, rig.run("log", "verify", "t").exitCode(), "nothing was repaired");
    String errors = rig.typed("n", "log repair t 0 --skip 17 --output json");
    assertTrue(errors.contains("would be discarded"), errors);
    String json = rig.typed("y", "log repair t 0 --skip 17 --output json 2>/dev/null");
    assertFalse(json.contains("would be"), json);
    assertFalse(json.contains("\"dryRun\":true"), json);
    assertTrue(json.contains("\"dryRun\":false"), json);
    isServedBut(15, 20, RECORDS);
  }

  /** As the refusal says that one can. */
  private void damageIsPassedOver() throws Exception {
    Launcher.Result refused = rig.run("consume", "t", "--format", "%o\\n");
    assertEquals(1, refused.exitCode());
    assertEquals(15, refused.out().lines().count());
    assertEquals(
        "minikafka consume: t-0: offsets 15 to 19 are corrupt; to skip them, use --skip-damage"
            + " or run consume t --partition 0 --from 20\n",
        refused.err());
    String behind = rig.ok("consume", "t", "--partition", "0", "--from", "20", "--format", "%o\\n");
    assertTrue(behind.startsWith("20\n"), behind);
    for (String[] group : new String[][] {{}, {"--group", "reader"}}) {
      List<String> command = new ArrayList<>(List.of("consume", "t", "--skip-damage"));
      command.addAll(List.of(group));
      Launcher.Result passed = rig.run(command.toArray(String[]::new));
      assertEquals(0, passed.exitCode(), passed::err);
      assertEquals("t-0: offsets 15 to 19 are corrupt and were skipped\n", passed.err());
    }
    assertTrue(
        rig.ok("offsets", "t", "--group", "reader", "--output", "json")
            .contains("\"committedOffset\":" + RECORDS));
  }

  private String metric(String name) throws Exception {
    return rig.broker()
        .body("/q/metrics")
        .lines()
        .filter(line -> line.startsWith(name))
        .reduce("", String::concat);
  }

  @Test
  @Slow
  void aMissingMiddleSegmentIsFoundAndSkipped() throws Exception {
    written();
    rig.broker().terminate();
    Files.delete(segment(20));
    rig.startAgain();
    Launcher.Result found = rig.run("log", "verify", "t", "--output", "json");
    assertEquals(1, found.exitCode());
    assertTrue(found.out().contains("\"firstOffset\":20,\"lastOffset\":29"), found::out);
    rig.ok("log", "repair", "t", "0", "--skip", "20", "--yes");
    isServedBut(20, 30, RECORDS);
    restart();
    isServedBut(20, 30, RECORDS);
    assertEquals(0, rig.run("log", "verify").exitCode());
  }

  @Test
  void aRefusedEndIsTruncatedAndThePartitionIsServedWithoutARestart() throws Exception {
    written();
    rig.broker().terminate();
    Path last = segment(30);
    try (RandomAccessFile file = new RandomAccessFile(last.toFile(), "rw")) {
      file.setLength(file.length() - 10);
    }
    rig.startAgain();
    assertTrue(rig.ok("topic", "describe", "t").contains("until it is repaired"));
    assertEquals(1, rig.run("log", "append", "t", "--value", "x").exitCode());
    String done = rig.ok("log", "repair", "t", "0", "--cut", "36", "--yes");
    assertTrue(done.startsWith("t-0: offsets 35 to 39 (5) were discarded"), done);
    assertTrue(done.lines().toList().containsAll(LossAdvice.LINES), done);
    append();
    isServedBut(35, RECORDS, RECORDS + BATCH, "");
    assertFalse(rig.ok("topic", "describe", "t").contains("offline"));
    restart();
    isServedBut(35, RECORDS, RECORDS + BATCH, "");
    assertEquals(0, rig.run("log", "verify", "t").exitCode());
  }

  @Test
  @Slow
  void groupsAreServedAgainWhenTheirLogIsRepaired() throws Exception {
    written();
    rig.ok("consume", "t", "--group", "g", "--max", "20");
    Path directory = data().resolve(describe("__consumer_offsets").getTopic().getId()).resolve("0");
    rig.broker().terminate();
    Path log;
    try (Stream<Path> files = Files.list(directory)) {
      log =
          files
              .filter(path -> path.getFileName().toString().matches("[0-9]{20}\\.log"))
              .max(Path::compareTo)
              .orElseThrow();
    }
    Files.write(log, new byte[300], StandardOpenOption.APPEND);
    rig.startAgain();
    String described = rig.ok("topic", "describe", "__consumer_offsets");
    assertTrue(described.contains("until it is repaired"), described);
    assertEquals(1, rig.run("offsets", "t", "--group", "g").exitCode());
    String end = String.valueOf(logEnd("__consumer_offsets"));
    rig.ok("log", "repair", "__consumer_offsets", "0", "--cut", end, "--yes");
    awaitGroups();
    assertEquals(20, rig.ok("consume", "t", "--group", "g", "--format", "%o\\n").lines().count());
  }

  private long logEnd(String topic) {
    return describe(topic).getPartitions(0).getLogEndOffset();
  }

  private TopicServiceDescribeResponse describe(String topic) {
    ManagedChannel channel = channel();
    try {
      return TopicServiceGrpc.newBlockingStub(channel)
          .describe(TopicServiceDescribeRequest.newBuilder().setName(topic).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private void awaitGroups() throws Exception {
    long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (rig.run("offsets", "t", "--group", "g").exitCode() != 0) {
      assertTrue(System.nanoTime() < giveUp, "groups are not served");
    }
  }

  /** Every offset but those; and what a consumer of the data port gets is the same. */
  private void isServedBut(long from, long to, long end) throws Exception {
    isServedBut(
        from,
        to,
        end,
        "t-0: offsets %d to %d are lost: a repair removed them as corrupt\n"
            .formatted(from, to - 1));
  }

  private void isServedBut(long from, long to, long end, String warning) throws Exception {
    List<Long> expected =
        LongStream.range(0, end).filter(o -> o < from || o >= to).boxed().toList();
    List<Long> consumed = new ArrayList<>();
    Launcher.Result result = rig.run("consume", "t", "--format", "%o\\n");
    assertEquals(0, result.exitCode(), result::err);
    result.out().lines().map(Long::valueOf).forEach(consumed::add);
    assertEquals(expected, consumed);
    assertEquals(warning, result.err());
  }
}
