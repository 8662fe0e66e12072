package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestStore;
import io.minikafka.suite.Chaos;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups between a single broker and clusters with a 1 MiB cache, over TLS. */
@Chaos
class ClusterBackupIT {
  private static final int MIB = 1 << 20;

  /** 12 MB for each of two topics: one with sealed segments, and one with only active ones. */
  private static final String RECORDS =
      IntStream.range(0, 12_000).mapToObj("%0999d\n"::formatted).collect(Collectors.joining());

  @TempDir static Path root;
  private static TestCertificate ca;
  private static TestCertificate identity;
  private static TestCluster cluster;
  private static Path archive;

  @TempDir Path dir;

  @BeforeAll
  static void startStorageAndBackUpASingleBroker() throws Exception {
    ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    identity = ca.issue("node", 1, List.of("127.0.0.1", "storage.test"));
    Path keys =
        new TestStore("PKCS12").key(identity, "secret").write(root.resolve("keys"), "secret");
    Path cas = new TestStore("JKS").trust(ca).write(root.resolve("cas"), "secret");
    cluster =
        new TestCluster(root)
            .patient()
            .storageTls(keys, cas, Files.writeString(root.resolve("password"), "secret"));
    cluster.bootstrap();
    archive = root.resolve("single.backup");
    Path records = Files.writeString(root.resolve("records"), RECORDS);
    try (var _ = BrokerProcess.startForCommands(root.resolve("single"))) {
      run(0, "topic create corrupt --config segment.bytes=1024");
      for (String letter : List.of("a", "b", "c")) {
        run(0, "log append corrupt 0 --value " + letter.repeat(600));
      }
      corruptSecondSegment(root.resolve("single"));
      run(0, "topic create sealed --config segment.bytes=1MiB");
      run(0, "topic create active --partitions 24");
      run(0, "produce sealed --batch 100 --file " + records);
      run(0, "produce active --batch 100 --file " + records);
      run(0, "consume sealed --group readers --max 5");
      run(1, "backup create " + archive);
    }
  }

  private static void corruptSecondSegment(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      Path segment = files.filter(f -> f.endsWith("%020d.log".formatted(1))).findAny().get();
      try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
        file.seek(500);
        file.write('x');
      }
    }
  }

  @AfterAll
  static void stopStorage() throws IOException {
    cluster.close();
  }

  @Test
  void dataMovesIntoAClusterIsRepairedThereAndMovesBack() throws Exception {
    assertEnds(1, "not a minikafka backup", restore(root.resolve("records"), "moved"));
    Launcher.Result restored = restore(archive, "moved");
    assertEquals(0, restored.exitCode(), restored::err);
    assertTrue(restored.out().contains("corrupt-0: offsets 1 to 1 are corrupt"), restored::out);

    Path back = dir.resolve("cluster.backup");
    try (var broker = BrokerProcess.startForCommands(dir.resolve("first"), flags("moved"))) {
      assertHasTheRecords();
      assertTrue(run(1, "log verify").out().contains("corrupt"));
      run(0, "log repair corrupt 0 --skip 1 --yes");
      assertEnds(1, "cluster 'moved' is not empty", restore(archive, "moved"));
      assertEquals(143, broker.terminate());
    }
    assertEnds(1, "cluster 'moved' is not empty", restore(archive, "moved"));
    try (var _ = BrokerProcess.startForCommands(dir.resolve("second"), flags("moved"))) {
      run(0, "log verify");
      Node.await("eviction", () -> bytesIn(dir.resolve("second").toFile()) < RECORDS.length() / 2);
      run(0, "backup create " + back);
      run(0, "log append active 0 --value later");
      assertTrue(run(0, "consume active --partition 0").out().endsWith("\nlater\n"));
    }

    run(0, "backup restore %s --data-dir %s".formatted(back, dir.resolve("single")));
    try (var _ = BrokerProcess.startForCommands(dir.resolve("single"))) {
      assertHasTheRecords();
      run(0, "log verify");
      assertEquals("0 2 ", run(0, "consume corrupt --format %o\\n").out().replace('\n', ' '));
    }
  }

  @Test
  void anInterruptedRestoreIsNotServedAndCanBeRepeated() throws Exception {
    byte[] bytes = Files.readAllBytes(archive);
    Path truncated = Files.write(dir.resolve("truncated"), Arrays.copyOf(bytes, MIB));
    assertEnds(1, "brokers refuse cluster 'again' until", restore(truncated, "again"));
    try (var broker = BrokerProcess.launch(dir.resolve("early"), flags("again"))) {
      assertRefusesTheIncompleteRestore(broker);
    }

    Path cache = dir.resolve("cache");
    List<String> command = restoreCommand(Path.of("-"), "again");
    command.add("--data-dir=" + cache);
    Process restore = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      for (int at = 0; at + MIB < bytes.length; at += MIB) {
        restore.getOutputStream().write(bytes, at, MIB);
        assertTrue(bytesIn(cache.toFile()) < 4 * MIB, "the cache has outgrown its limit");
      }
      try (var standby = BrokerProcess.launch(dir.resolve("standby"), flags("again"))) {
        Node.await("a standby", () -> standby.output().contains(" stands by: "));
        assertEnds(
            1,
            "not the leader",
            WarmCommands.run("topic", "list", "--admin=127.0.0.1:" + standby.httpPort()));
        List<String> second = restoreCommand(archive, "again");
        second.add("-Dminikafka.cluster.session-timeout-ms=6000");
        assertEnds(1, "has a leader (backup-restore)", Launcher.runCommand(Map.of(), second));
        restore.destroyForcibly();
        assertRefusesTheIncompleteRestore(standby);
      }
    } finally {
      restore.destroyForcibly().waitFor();
    }

    assertEnds(0, "", restore(archive, "again"));
    try (var _ = BrokerProcess.startForCommands(dir.resolve("data"), flags("again"))) {
      assertHasTheRecords();
    }
  }

  @Test
  void aRestoreWaitsForStorageNodesThatItCannotReachAtFirst() throws Exception {
    Path hosts = Files.writeString(dir.resolve("hosts"), "");
    List<String> command = restoreCommand(archive, "late");
    command.replaceAll(word -> word.replace("127.0.0.1:", "storage.test:"));
    try (var restore = new Node(dir.resolve("restore"), command)) {
      restore.javaOptions("-Djdk.net.hosts.file=" + hosts).start();
      restore.awaitOutput("waiting for the storage nodes: storage.test:");
      Files.writeString(hosts, "127.0.0.1 storage.test\n");
      assertEquals(0, restore.exitCode(), restore.output());
    }
    try (var _ = BrokerProcess.startForCommands(dir.resolve("data"), flags("late"))) {
      assertHasTheRecords();
    }
  }

  @Test
  void mismatchedTlsIsExplained() throws Exception {
    String once = "-Dminikafka.cluster.connect-timeout-ms=0";
    String soon = "-Dminikafka.cluster.session-timeout-ms=1500";
    String peers = "--cluster=" + Peer.join(cluster.voters());
    try (var plain = BrokerProcess.launch(dir.resolve("plain"), peers, once, soon)) {
      assertEquals(1, plain.exitCode());
      assertTrue(plain.output().contains("requires TLS"), plain.output());
    }
    TestCertificate otherCa = TestCertificate.ca(dir, "other", TestCertificate.EC);
    List<String> restore = List.of("backup", "restore", archive.toString(), peers, once, soon);
    assertEnds(1, "TLS handshake failed", launch(restore, tlsFlags(identity, otherCa)));
    assertEnds(
        1, "rejects this certificate", launch(restore, tlsFlags(otherCa.issue("other1", 1), ca)));
  }

  private static void assertRefusesTheIncompleteRestore(BrokerProcess broker) throws Exception {
    assertEquals(1, broker.exitCode());
    assertTrue(
        broker.output().contains("cluster's data cannot be used: it holds an incomplete restore"),
        broker.output());
    assertFalse(broker.output().contains(" serves: "), broker.output());
  }

  private static void assertHasTheRecords() throws Exception {
    assertTrue(RECORDS.equals(run(0, "consume sealed").out()), "topic sealed differs");
    List<String> unordered = run(0, "consume active").out().lines().sorted().toList();
    assertTrue(RECORDS.lines().toList().equals(unordered), "topic active differs");
    String offsets = run(0, "offsets sealed --group readers --output json").out();
    assertTrue(offsets.contains("\"committedOffset\":5,"), offsets);
  }

  private static String[] flags(String clusterId) {
    List<String> stores =
        List.of(
            "-Dminikafka.cluster.tls-cert-file=" + root.resolve("keys"),
            "-Dminikafka.cluster.tls-password-file=" + root.resolve("password"),
            "-Dminikafka.cluster.tls-ca-file=" + root.resolve("cas"));
    return Stream.of(SharedStorage.flags(cluster.voters(), clusterId), stores)
        .flatMap(List::stream)
        .toArray(String[]::new);
  }

  private static List<String> tlsFlags(TestCertificate own, TestCertificate trusted) {
    return List.of(
        "-Dminikafka.cluster.tls-cert-file=" + own.cert(),
        "-Dminikafka.cluster.tls-key-file=" + own.key(),
        "-Dminikafka.cluster.tls-ca-file=" + trusted.cert());
  }

  private static List<String> restoreCommand(Path file, String clusterId) {
    List<String> command =
        new ArrayList<>(List.of(Launcher.path().toString(), "backup", "restore", file.toString()));
    command.addAll(List.of(flags(clusterId)));
    // The archive has a corrupt record.
    command.add("--accept-loss");
    return command;
  }

  private static Launcher.Result restore(Path file, String clusterId) throws Exception {
    return Launcher.runCommand(Map.of(), restoreCommand(file, clusterId));
  }

  private static Launcher.Result launch(List<String> words, List<String> more) throws Exception {
    return Launcher.run(Stream.concat(words.stream(), more.stream()).toArray(String[]::new));
  }

  private static void assertEnds(int exitCode, String error, Launcher.Result result) {
    assertEquals(exitCode, result.exitCode(), result::err);
    assertTrue(result.err().contains(error), result::err);
    assertFalse(result.err().contains("\tat "), result::err);
  }

  private static Launcher.Result run(int exitCode, String line) throws Exception {
    Launcher.Result result = WarmCommands.run(line.split(" "));
    assertEquals(exitCode, result.exitCode(), () -> line + ": " + result.err());
    return result;
  }

  /** Tolerates files that are deleted meanwhile. */
  private static long bytesIn(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(ClusterBackupIT::bytesIn).sum();
  }
}
