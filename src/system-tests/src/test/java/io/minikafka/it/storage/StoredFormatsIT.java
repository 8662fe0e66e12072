package io.minikafka.it.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the data directories and backups that earlier builds wrote with {@code write-fixtures.sh}.
 */
@Timeout(240)
@Scaled
public class StoredFormatsIT {
  /** Some fixtures have ACLs. */
  public static final String OPEN = "-Dminikafka.security.enabled=false";

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The short form kills and restarts the broker only on these: the oldest, and one with a journal.
   */
  private static final Set<String> RESTARTED = Set.of("v1", "v2-journal");

  @TempDir Path dir;

  static List<Path> fixtures() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src/test-data/formats").toAbsolutePath())) {
      return files.filter(file -> file.toString().endsWith(".gz")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void opensWholeAndAcceptsWrites(Path fixture) throws Exception {
    Launcher.Result unpacked = unpack(fixture, dir);
    assertEquals(0, unpacked.exitCode(), unpacked::err);

    try (CommandLineRig rig = new CommandLineRig(dir, OPEN)) {
      String expected = Files.readString(fixture.resolveSibling("expected.txt"));
      assertTranscript(rig, expected);
      assertFormat(rig, fixture);
      assertEquals(
          formatAfterStart(fixture),
          LocalMeta.storedFormat(new LocalDisk(), dir.resolve("data/meta")));
      rig.ok("group", "undo", "audit", "--yes");
      rig.ok("log", "append", "orders", "0", "--value", "after upgrade");

      if (Scale.of(RESTARTED.contains(fixture.getParent().getFileName().toString()), true)) {
        rig.broker().kill();
        rig.startAgain();
      }

      assertEquals("after upgrade\n", rig.ok("consume", "orders", "--group", "audit"));
      rig.ok("log", "verify");
      if (fixture.getParent().endsWith("v2-catalog-5")) {
        assertEquals(1, rig.run("topic", "delete", "orders", "--yes").exitCode());
      }
      if (fixture.endsWith("v2/clean.tar.gz")) {
        assertOnlyAConfirmedCommandFinalizes(rig);
      }
      if (formatAfterStart(fixture) >= FormatVersion.QUEUES) {
        assertDeletedGroupStillMarksItsTopicAsUsed(rig);
      }
      if (expected.contains("consume transactions")) {
        assertOpenTransactionTimesOut(rig);
      }
    }
  }

  /**
   * Makes {@code dir/data} a single broker's directory. A backup stays as {@code archive.backup}.
   */
  public static Launcher.Result unpack(Path fixture, Path dir) throws Exception {
    if (fixture.toString().endsWith(".tar.gz")) {
      return Launcher.runCommand(
          Map.of(), List.of("tar", "-xzf", fixture.toString(), "-C", dir.toString()));
    }
    Path archive = dir.resolve("archive.backup");
    try (var in = new GZIPInputStream(Files.newInputStream(fixture))) {
      Files.copy(in, archive);
    }
    return WarmCommands.run(
        "backup", "restore", archive.toString(), "--data-dir", dir.resolve("data").toString());
  }

  /** A start raises older data to format 6, and leaves other data alone. */
  private static int formatAfterStart(Path fixture) {
    String name = fixture.getParent().getFileName().toString();
    return Math.max(6, Integer.parseInt(name.replaceFirst("v(\\d+).*", "$1")));
  }

  public static void assertFormat(CommandLineRig rig, Path fixture) throws Exception {
    assertTranscript(
        rig, "$ upgrade status\n{\"formatVersion\":%d}".formatted(formatAfterStart(fixture)));
  }

  private static void assertOnlyAConfirmedCommandFinalizes(CommandLineRig rig) throws Exception {
    assertEquals(2, rig.run("upgrade", "finalize").exitCode());
    assertTranscript(
        rig,
        """
        $ upgrade finalize --dry-run
        {"previousFormatVersion":6,"formatVersion":9,"oldestRelease":"1.0.0","dryRun":true}
        $ upgrade status
        {"finalized":false,"formatVersion":6,"latestFormatVersion":9,"oldestRelease":"0.6.0"}
        $ upgrade finalize --yes
        {"previousFormatVersion":6,"formatVersion":9,"dryRun":false}
        $ upgrade status
        {"finalized":true,"formatVersion":9,"oldestRelease":"1.0.0"}
        $ upgrade finalize
        {"previousFormatVersion":9,"formatVersion":9}
        """);
  }

  private static void assertDeletedGroupStillMarksItsTopicAsUsed(CommandLineRig rig)
      throws Exception {
    String next =
        "http://127.0.0.1:%d/v1/groups/new/topics/mails/next".formatted(rig.broker().httpPort());
    var request = HttpRequest.newBuilder(URI.create(next)).POST(BodyPublishers.noBody()).build();
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertEquals(409, client.send(request, BodyHandlers.discarding()).statusCode());
    }
  }

  private static void assertOpenTransactionTimesOut(CommandLineRig rig) throws Exception {
    rig.ok("log", "append", "transactions", "0", "--value", "later");
    assertEquals("committed\nlater\n", rig.ok("consume", "transactions", "--follow", "--max", "2"));
  }

  /** Compares only the recorded fields, because later builds may print more. */
  public static void assertTranscript(CommandLineRig rig, String transcript) throws Exception {
    for (String step : transcript.substring(2).split("\n\\$ ", -1)) {
      List<String> expected = step.lines().toList();
      String command = expected.getFirst();
      List<String> actual = rig.ok((command + " --output json").split(" ", -1)).lines().toList();
      assertEquals(expected.size() - 1, actual.size(), command);
      for (int i = 0; i < actual.size(); i++) {
        JsonNode row = JSON.readTree(actual.get(i));
        for (var field : JSON.readTree(expected.get(i + 1)).properties()) {
          // A JSON pointer selects part of an object to which later releases add fields.
          String key = field.getKey();
          JsonNode value = key.startsWith("/") ? row.at(key) : row.get(key);
          assertEquals(field.getValue(), value, command + ": " + key);
        }
      }
    }
  }
}
