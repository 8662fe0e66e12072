package io.minikafka.it.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Slow;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files, arguments and names as people write them. In a command, TOPIC is the test's own topic. */
@SuppressWarnings("NullAway.Init") // JUnit sets the static fields.
class TextInputIT {
  @TempDir static Path dir;
  private static CommandLineRig rig;
  private static int topics;
  private final String topic = "t" + topics++;

  @BeforeAll
  static void start() throws Exception {
    rig = new CommandLineRig(dir);
  }

  @AfterAll
  static void stop() {
    rig.close();
  }

  @BeforeEach
  void createTopic() throws Exception {
    ok("topic create TOPIC");
  }

  private String ok(String line) throws Exception {
    return rig.ok(line.replace("TOPIC", topic).split(" "));
  }

  private String failure(int exitCode, String line) throws Exception {
    Launcher.Result result = rig.run(line.replace("TOPIC", topic).split(" "));
    assertEquals(exitCode, result.exitCode(), result::err);
    return result.err();
  }

  private Path file(String text, Charset charset) throws IOException {
    return Files.writeString(dir.resolve("input"), text.replace("TOPIC", topic), charset);
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1\r\na:NULL\r\n", "\uFEFFa:1\na:NULL", "a:1\n\n \r\na:NULL\n\n"})
  void keyedLinesAllowCrlfByteOrderMarksAndBlankLines(String text) throws Exception {
    ok("produce TOPIC --key-separator : --null-value NULL --file " + file(text, UTF_8));
    assertEquals("a=1;a=null;", ok("consume TOPIC --format %k=%v;"));
  }

  @Test
  void producesTabSeparatedUtf16() throws Exception {
    ok("produce TOPIC --key-separator \\t --file " + file("\uFEFFé\t1\r\n", UTF_16LE));
    assertEquals("é=1;", ok("consume TOPIC --format %k=%v;"));
  }

  @Test
  void warnsOfCrOnlyInputAndOfSkippedGroups() throws Exception {
    assertContains(
        "CR but no LF",
        rig.run("produce", topic, "--file", file("a\rb\r", UTF_8).toString()).err());
    Path offsets = file("billing,TOPIC,0,1\nBilling,TOPIC,1,1\n", UTF_8);
    assertContains(
        "other groups: Billing", ok("group reset billing --dry-run --from-file " + offsets));
  }

  @Test
  void hintsAtTheOptionForPlainJsonLines() throws Exception {
    assertContains(
        "leave out --input json",
        failure(1, "produce TOPIC --input json --file " + file("{\"id\":1}\n", UTF_8)));
  }

  @Test
  void hintsAtTheNearestConfig() throws Exception {
    assertContains(
        "'retension.ms'; did you mean retention.ms?",
        failure(1, "topic alter TOPIC --config retension.ms=1"));
    assertContains(
        "did you mean commit.durability?",
        failure(1, "group alter g --config comit.durability=written"));
  }

  @Test
  void rawKeepsEveryByte() throws Exception {
    String text = "\uFEFFa\r\n\r\nb";
    ok("produce TOPIC --raw --file " + file(text, UTF_8));
    assertEquals(text, ok("consume TOPIC --raw"));
  }

  @Test
  void jsonInputRoundTripsConsumeOutput() throws Exception {
    String records =
        """
        {"topic":"copy","partition":2,"offset":0,"timestamp":"2026-01-31T12:00:00.123Z","key":"é\\n","valueBase64":"/wAK","headers":[{"key":"h","value":null},{"key":"h","valueBase64":"/w=="}]}
        {"topic":"copy","partition":2,"offset":1,"timestamp":"2026-01-31T12:00:01Z","keyBase64":"/g==","value":null,"headers":[]}
        {"topic":"copy","partition":2,"offset":2,"timestamp":"2026-01-31T12:00:02Z","key":"","value":"","headers":[]}
        {"topic":"copy","partition":2,"offset":3,"timestamp":"2026-01-31T12:00:03Z","key":null,"value":null,"headers":[]}
        """;
    String input = " --input json --file " + file(records, UTF_8);
    ok("topic create copy --partitions 3 --config retention.ms=-1");
    ok("produce copy" + input);
    assertEquals(records, ok("consume copy --output json"));

    assertContains("no partition 2; use --repartition", failure(1, "produce TOPIC" + input));
    assertContains("cannot be combined", failure(2, "produce TOPIC --raw" + input));
    assertContains("\"recordCount\":4", ok("produce TOPIC --repartition --output json" + input));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"TOPIC\",0,1\n",
        "billing,TOPIC,0,1\nshipping,TOPIC,0,2\n",
        "\uFEFFTOPIC,0,1\r\n",
        "Plan;;\r\nOffset;Topic;Partition\r\n1;TOPIC;0\r\n;;\r\n",
        "\uFEFF{\"topic\":\"TOPIC\",\"partition\":0,\"newOffset\":1}\r\n"
      })
  void resetReadsKafkaSpreadsheetAndPowerShellFiles(String text) throws Exception {
    rig.produce(topic, 0, 5);
    // UTF_16 writes a byte-order mark, as Windows does.
    for (Charset charset : List.of(UTF_8, UTF_16)) {
      assertContains(
          "\"newOffset\":1,",
          ok(
              "group reset billing --dry-run --output json --from-file "
                  + file(charset.equals(UTF_8) ? text : text.replace("\uFEFF", ""), charset)));
    }
  }

  @Test
  void resetNamesPartitionsWithoutAnOffset() throws Exception {
    String plan =
        """
        [{"topic":"TOPIC","partition":0,"newOffset":0},{"topic":"TOPIC","partition":1,"KEY":1}]
        """;
    String reset = "group reset billing --dry-run --from-file ";
    assertContains(
        "'newoffset' for " + topic + "-1; did you mean newOffset?",
        failure(1, reset + file(plan.replace("KEY", "newoffset"), UTF_8)));
    assertContains(topic + "-1: skipped", ok(reset + file(plan, UTF_8)));
  }

  @Test
  void optionsAcceptUnitsInAnyLetterCase() throws Exception {
    String set = ok("topic alter TOPIC --config Retention.MS=7D --config segment.bytes=2mib");
    assertContains("retention.ms = 7d", set);
    assertContains("segment.bytes = 2MiB", set);
    assertContains("(broker)", ok("topic alter TOPIC --reset RETENTION.MS"));
    ok("produce TOPIC --linger-ms 5MS --timeout 1m --file " + file("x", UTF_8));
    assertEquals("x\n", ok("consume TOPIC --from Beginning"));
    assertEquals("x\n", ok("consume TOPIC --from 1H"));
  }

  @Test
  void controlCharactersInNamesAreEscaped() throws Exception {
    String name = "a\nb\u001b[2J";
    ok("log append TOPIC --value v --header " + name + "=1");
    ServerAddress address = new ServerAddress("127.0.0.1", rig.broker().port());
    try (Admin client = Admin.open(ClientSettings.builder(address).clientName(name).build())) {
      assertTrue(client.topic(topic).isPresent());
      for (String command : List.of("log tail TOPIC 0", "connections")) {
        String out = ok(command);
        assertContains("a\\nb\\u001b[2J", out);
        assertFalse(out.contains("\u001b"), out);
      }
    }
  }

  @Test
  void nonAsciiArgumentsSurviveWithoutAUtf8Locale() throws Exception {
    Launcher.Result result =
        rig.shell(
            "LC_ALL=C MINIKAFKA group reset $'caf\\xc3\\xa9' --to-latest --yes --topic " + topic);
    assertContains("group café", result.out() + result.err());
    assertContains("\"group\":\"café\"", ok("group list --output json"));
  }

  @Test
  void undecodableArgumentIsRejected() throws Exception {
    Launcher.Result result = rig.shell("LC_ALL=C MINIKAFKA consume --group $'caf\\xe9' " + topic);
    assertEquals(2, result.exitCode(), result::err);
    assertContains("argument 3 is not valid", result.err());
  }

  @Test
  void createIfNotExistsLeavesAnExistingTopicUnchanged() throws Exception {
    assertContains(
        "already exists with 1 partition", ok("topic create TOPIC --if-not-exists --partitions 3"));
    assertContains("\"existed\":false", ok("topic create fresh --if-not-exists --output json"));
    assertContains("\"existed\":true", ok("topic create fresh --if-not-exists --output json"));
    assertContains("TOPIC_EXISTS", failure(1, "topic create fresh --output json"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic list", "log verify"})
  void adminOptionPointedAtTheDataPortSaysSo(String command) throws Exception {
    assertContains(
        "is the broker's data port",
        failure(1, command + " --admin 127.0.0.1:" + rig.broker().port()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"x; echo 'hi' $HOME", "--force", "@input", "left\u200Eright\\"})
  @Slow
  void thePrintedUndoCommandRevertsTheResetOfAnyGroup(String group) throws Exception {
    file("another-group", UTF_8);
    rig.produce(topic, 0, 1);
    String argument = group.replace("@", "@@");
    String printed =
        rig.ok("group", "reset", "--topic", topic, "--to-latest", "--yes", "--", argument);
    String undo = printed.substring(printed.indexOf("minikafka group undo"));

    Launcher.Result undone =
        rig.shell(
            "cd '%s' && %s"
                .formatted(
                    dir, undo.replace("minikafka group undo", "MINIKAFKA group undo --yes")));

    assertEquals(0, undone.exitCode(), undone::err);
    assertContains("undone: deleted group " + Printable.of(group) + ",", undone.out());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "offsets TOPIC --broker localhost:1,localhost:2",
        "offsets TOPIC --broker localhost,localhost:2",
        "topic list --admin [::1]:1;[::1]:2",
        "bench latency --broker localhost:1,localhost:2"
      })
  void anAddressOptionAsksForOneAddress(String line) throws Exception {
    assertContains("is a list; specify one host:port", failure(2, line));
  }

  /**
   * Two thirds of the heap must hold two copies of the file (55 MiB) and the command itself (9 MiB,
   * of which 4 are the directories of its jars).
   */
  @ParameterizedTest
  @CsvSource({
    "-Xmx100m, one reset is limited to 10000 partitions",
    "-Xmx24m, the command's heap is limited to"
  })
  @Slow
  void aHugeOffsetFileGivesOneLineThatNamesTheLimit(String heap, String limit) throws Exception {
    Launcher.Result result =
        rig.shell(
            "seq -f t,%%.0f,1 0 2499999 | JAVA_OPTS=%s MINIKAFKA group reset g --from-file -"
                .formatted(heap));

    assertEquals(1, result.exitCode());
    assertEquals(1, result.err().lines().count(), result::err);
    assertContains(limit, result.err());
  }
}
