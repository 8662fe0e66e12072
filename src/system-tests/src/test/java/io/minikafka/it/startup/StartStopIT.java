package io.minikafka.it.startup;

import static io.minikafka.suite.Poll.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.TopicPartition;
import io.minikafka.client.Ack;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.SendCallback;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.it.fixture.Strace;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The packaged broker's beginning and end: in order, under load, and when it may not begin. */
@Timeout(180)
class StartStopIT {
  private static final long NOBODY = 65_534;

  @TempDir Path dir;
  private Path data = Path.of("");

  @BeforeEach
  void chooseDirectory() {
    data = dir.resolve("data");
  }

  @Test
  void sigtermUnderLoadStopsCleanlyAndTheNextStartScansNothing() throws Exception {
    AtomicLong acknowledged = new AtomicLong();
    AtomicLong failed = new AtomicLong();
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      createTopic(broker, 4);
      try (Producer producer = Producer.open(ProducerSettings.builder(client(broker)).build())) {
        Thread sender =
            Thread.ofPlatform().start(() -> sendUntilRefused(producer, acknowledged, failed));
        await(() -> acknowledged.get() > 20_000);
        assertEquals(143, broker.terminate());
        sender.join();
      }
      assertTrue(failed.get() > 0, "nothing was in the way of the stop");
    }
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      assertTrue(lastStartLine(broker).contains(" 0 bytes checked, no damage"), broker.output());
      assertTrue(records(broker, 4) >= acknowledged.get());
    }
  }

  /** Zeros behind the records take long to look through, and are a torn tail. */
  @Test
  @Slow
  void healthRespondsDuringRecoveryAndSigtermAbortsTheRecovery() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      createTopic(broker, 8);
      produceOneEach(broker, 8);
      broker.kill();
    }
    setLengths(300L << 20);
    String[] slowly = {
      "-Dminikafka.storage.parallel-recoveries=1", "-Dminikafka.storage.quarantine-bytes=0"
    };
    try (BrokerProcess broker = BrokerProcess.launch(data, slowly)) {
      await(() -> body(broker, "/q/health/ready").contains("\"reason\": \"recovering\""));
      assertEquals(200, broker.status("/q/health/live"));
      assertEquals(503, broker.status("/q/health/started"));
      assertEquals(200, broker.status("/q/metrics"));
      assertEquals(143, broker.terminate());
      assertTrue(!broker.output().contains("serves: data port " + broker.port()), broker.output());
      assertTrue(
          broker
              .output()
              .endsWith(" was not shut down cleanly, so the next start will check its logs\n"),
          broker.output());
    }
    setLengths(10L << 20);
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data, slowly)) {
      assertTrue(lastStartLine(broker).contains(" of torn tail cut, no damage"), broker.output());
      assertEquals(8, records(broker, 8));
    }
  }

  /** Quarkus reads its own TLS files just before it opens the HTTP port; a pipe stalls it there. */
  @Test
  @Slow
  void readyLineWaitsForTheHttpPort() throws Exception {
    Path pipe = dir.resolve("pipe");
    assertEquals(0, Launcher.runCommand(Map.of(), List.of("mkfifo", pipe.toString())).exitCode());
    Path key = Files.createFile(dir.resolve("key"));
    try (BrokerProcess broker =
        BrokerProcess.launch(
            data,
            "-Dquarkus.http.ssl-port=0",
            "-Dquarkus.http.ssl.certificate.files=" + pipe,
            "-Dquarkus.http.ssl.certificate.key-files=" + key)) {
      try (OutputStream _ = Files.newOutputStream(pipe)) {
        await(() -> acceptsConnections(broker.port()));
        createTopic(broker, 1);
        assertFalse(broker.output().contains(" serves: "), broker.output());
      }
    }
  }

  @Test
  @Slow
  void readyLineIsPrintedIfHttpIsDisabled() throws Exception {
    try (BrokerProcess broker = BrokerProcess.launch(data, "-Dquarkus.http.host-enabled=false")) {
      await(() -> read(dir.resolve("data.out")).contains(" serves: data port " + broker.port()));
      assertEquals(143, broker.terminate());
    }
  }

  private static boolean acceptsConnections(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Test
  void aSecondBrokerOnTheSameDirectoryIsRefusedInOneLine() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      Result second = serve(List.of(), "--port", "0");
      assertEquals(1, second.exitCode());
      assertEquals(
          ("minikafka serve: the data directory %s is in use: %s/lock is locked by another process;"
                  + " stop the other broker, or choose another directory with --data-dir\n")
              .formatted(data, data),
          second.err());
      assertEquals(200, broker.status("/q/health/ready"));
    }
  }

  @Test
  void aTakenDataPortIsReportedInOneLine() throws Exception {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Result second = serve(List.of(), "--port", "" + other.getLocalPort());
      assertEquals(1, second.exitCode());
      assertEquals(
          ("minikafka serve: the data port 127.0.0.1:%d cannot be opened: Address already in "
                  + "use (change it with --port or --host)\n")
              .formatted(other.getLocalPort()),
          second.err());
    }
  }

  @Test
  @Slow
  void aDirectoryThatCannotBeWrittenIsReportedInOneLine() throws Exception {
    Path readOnly = Files.createDirectory(dir.resolve("read-only"));
    Files.setPosixFilePermissions(readOnly, PosixFilePermissions.fromString("r-xr-xr-x"));
    data = readOnly.resolve("data");
    Result result = serve(asNobody(), "--port", "0");
    assertEquals(1, result.exitCode());
    String line = result.err();
    assertTrue(
        line.startsWith(
            "minikafka serve: the data directory %s cannot be written by user ".formatted(data)),
        line);
    assertTrue(line.contains(": %s has mode r-xr-xr-x (owner ".formatted(readOnly)), line);
    assertTrue(line.endsWith(data + "'), or choose another with --data-dir\n"), line);
    assertEquals(1, line.lines().count(), line);
  }

  /** Java would go to its own below /tmp, and the data with it. */
  @Test
  @Slow
  void aRelativeDataDirectoryResolvesAgainstAnUnreadableWorkingDirectory() throws Exception {
    Path closed = Files.createDirectory(dir.resolve("closed"));
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("--x--x--x"));
    data = Path.of("minikafka-data");
    List<String> there =
        new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", closed.toString()));
    there.addAll(asNobody());

    Result result = serve(there, "--port", "0");

    assertEquals(1, result.exitCode());
    String expected = "minikafka serve: the data directory %s cannot be written by user ";
    assertTrue(
        result.err().startsWith(expected.formatted(closed.resolve(data))), () -> result.err());
  }

  /** Under root, the broker does not own the directory, as with a pod's volume. */
  @Test
  void aVolumeOfAnotherUserIsUsedAndItsEntriesGiveOthersNoRights() throws Exception {
    storeARecordInAnOpenDirectory(asNobody());
    try (Stream<Path> entries = Files.list(data)) {
      for (Path entry : entries.toList()) {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(entry));
        assertTrue(mode.endsWith("---"), entry + " " + mode);
      }
    }
  }

  /** As after one start with sudo. */
  @Test
  void aSegmentThatTheUserMayNotWriteIsReportedWithTheCommandThatFixesIt() throws Exception {
    List<String> user = asNobody();
    storeARecordInAnOpenDirectory(user);
    Path segment;
    try (Stream<Path> files = Files.walk(data)) {
      segment = files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
    Files.setPosixFilePermissions(segment, PosixFilePermissions.fromString("r--r--r--"));

    Result result = serve(user, "--port", "0");

    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains(segment + " in the data directory cannot be"), result::err);
    assertTrue(result.err().contains("chown -R "), result::err);

    // Recovery reads the segment first, and takes only its partition offline.
    Files.setPosixFilePermissions(segment, PosixFilePermissions.fromString("---------"));
    try (BrokerProcess broker = BrokerProcess.startBy(user, data)) {
      String output = broker.output();
      assertTrue(output.contains(segment + ": permission denied"), output);
      assertTrue(output.contains("chown -R"), output);
    }
  }

  @Test
  void aDataDirectoryThatIsRemovedAtRuntimeIsReportedAsMissing() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      createTopic(broker, 1);
      // In one step: a background checkpoint can create a file while rm -r runs.
      Files.move(data, dir.resolve("removed"));
      ClientSettings once = ClientSettings.builder(address(broker)).outageMs(0).build();
      try (Producer producer = Producer.open(ProducerSettings.builder(once).build())) {
        var never = producer.send(ProducerRecord.of("t", new byte[10]));
        assertEquals(1, broker.exitCode());
        assertTrue(never.handle((ack, failure) -> failure != null).get(30, SECONDS));
      }
      String output = broker.output();
      assertTrue(
          output.contains(
              "minikafka serve: the data directory %s no longer exists: ".formatted(data)),
          output);
    }
  }

  @Test
  void aFailedFsyncEndsTheProcessWithAMessageOfItsOwn() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(Launcher.AS_SHIPPED, data)) {
      createTopic(broker, 1);
      produceOneEach(broker, 1);
      Process strace = Strace.injectIntoFsyncs(broker.pid(), "error=EIO", dir.resolve("strace"));
      ClientSettings once = ClientSettings.builder(address(broker)).outageMs(0).build();
      try (Producer producer = Producer.open(ProducerSettings.builder(once).build())) {
        var never = producer.send(ProducerRecord.of("t", new byte[10]));
        assertEquals(1, broker.exitCode());
        assertTrue(never.handle((ack, failure) -> failure != null).get(30, SECONDS));
      } finally {
        strace.destroyForcibly();
      }
      String output = broker.output();
      assertTrue(
          output.contains("minikafka serve: storage in %s failed: ".formatted(data)), output);
    }
  }

  private void storeARecordInAnOpenDirectory(List<String> user) throws Exception {
    Files.setPosixFilePermissions(
        Files.createDirectory(data), PosixFilePermissions.fromString("rwxrwxrwx"));
    try (BrokerProcess broker = BrokerProcess.startBy(user, data)) {
      createTopic(broker, 1);
      produceOneEach(broker, 1);
      broker.terminate();
    }
  }

  /** What goes before a command so that permissions count for it. */
  private List<String> asNobody() throws Exception {
    if (!System.getProperty("user.name").equals("root")) {
      return List.of();
    }
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "root without setpriv(1)");
    List<String> as =
        List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups");
    assumeTrue(reaches(as, Launcher.path()), "the build is hidden from other users");
    return as;
  }

  private static boolean reaches(List<String> as, Path file) throws Exception {
    List<String> command = new ArrayList<>(as);
    command.addAll(List.of("test", "-x", file.toString()));
    return Launcher.runCommand(Map.of(), command).exitCode() == 0;
  }

  private Result serve(List<String> prefix, String... flags) throws Exception {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(Launcher.path().toString(), "serve"));
    command.addAll(List.of("--host", "127.0.0.1", "--http-port", "0"));
    command.addAll(List.of("--data-dir", data.toString()));
    command.addAll(List.of(flags));
    return Launcher.runCommand(Map.of(), command);
  }

  private static void sendUntilRefused(
      Producer producer, AtomicLong acknowledged, AtomicLong failed) {
    SendCallback count =
        new SendCallback() {
          @Override
          public void acknowledged(Ack ack) {
            acknowledged.incrementAndGet();
          }

          @Override
          public void failed(MinikafkaException failure) {
            failed.incrementAndGet();
          }
        };
    while (failed.get() == 0) {
      producer.send(ProducerRecord.of("t", new byte[100]), count);
    }
  }

  private static void produceOneEach(BrokerProcess broker, int partitions) throws Exception {
    try (Producer producer = Producer.open(ProducerSettings.builder(client(broker)).build())) {
      for (int i = 0; i < partitions; i++) {
        producer.send(ProducerRecord.of("t", new byte[10]).inPartition(i)).get();
      }
    }
  }

  private static void createTopic(BrokerProcess broker, int partitions) {
    try (Admin admin = Admin.open(client(broker))) {
      admin.createTopic("t", partitions, Map.of());
    }
  }

  private static long records(BrokerProcess broker, int partitions) {
    List<TopicPartition> all = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      all.add(new TopicPartition("t", i));
    }
    try (Consumer consumer = Consumer.open(ConsumerSettings.builder(client(broker)).build())) {
      return consumer.endOffsets(all).values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private void setLengths(long bytes) throws IOException {
    for (Path log : logs()) {
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
        file.setLength(bytes);
      }
    }
  }

  private List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files.filter(file -> file.endsWith("00000000000000000000.log")).toList();
    }
  }

  private static String lastStartLine(BrokerProcess broker) throws IOException {
    return broker
        .output()
        .lines()
        .filter(line -> line.contains(" serves: data port "))
        .reduce("", (one, next) -> next);
  }

  /** Empty while nobody answers there. */
  private static String body(BrokerProcess broker, String path) {
    try {
      return broker.body(path);
    } catch (IOException notYet) {
      return "";
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static ServerAddress address(BrokerProcess broker) {
    return new ServerAddress("127.0.0.1", broker.port());
  }

  private static ClientSettings client(BrokerProcess broker) {
    return ClientSettings.builder(address(broker)).outageMs(0).build();
  }
}
