package io.minikafka.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Prompts, warnings and output on a pseudo-terminal, against a broker with authentication. */
class ConfirmationIT {
  private static final String PROMPT = "[y/N]";

  @TempDir static Path dir;
  private static BrokerProcess broker;

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(dir.resolve("password"), "secret-1");
    Files.writeString(dir.resolve("records"), CommandLineRig.lines(0, 100));
    broker =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.log.retention-ms=1ms",
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + dir.resolve("password"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void lowerRetentionAsksOnATerminalAndNeedsYesInAScript() throws Exception {
    create("a");
    declined(
        "topic alter a --config retention.ms=7ms", "can delete 100 records", "cannot be undone");
    refused("topic alter a --config retention.ms=7ms", "change a, which can delete 100 records");
    assertEquals(100, records("a"));
    assertEquals(
        "is now: retention.ms = 7ms (topic)\n",
        script("topic alter a --config retention.ms=7ms --yes"));
  }

  @Test
  void aScriptNeedsYesOnlyIfRecordsWouldBeDeleted() throws Exception {
    create("g");
    refused("topic alter g --reset retention.ms", "can delete 100 records");
    refused("topic alter g --config retention.bytes=1", "can delete up to 100 records");
    refused("topic alter g --config cleanup.policy=compact", "can delete up to 100 records");
    refused("topic delete-records g 0 --before 10", "delete 10 records of g-0");
    refused("topic delete-records g 0 --before -1 --output json", "delete 100 records of g-0");
    refused("topic delete g", "delete g and all its records");

    script("topic alter g --config retention.ms=7ms --dry-run");
    script("topic alter g --config retention.ms=12h --config retention.bytes=1GiB");
    script("topic alter g --config retention.ms=30d --config segment.ms=1h");
    script("topic alter g --partitions 2");
    script("topic delete-records g 0 --before 0");
    script("topic delete-records g 1 --before -1");
    script("broker resume-retention");
    assertEquals(100, records("g"));

    script("topic delete-records g 0 --before 10 --yes");
    assertEquals(90, records("g"));
    script("topic delete g --yes");
  }

  @Test
  void aScriptNeedsYesOnlyIfAccessWouldBeRemoved() throws Exception {
    String samePassword = " --new-password-file " + dir.resolve("password");
    String newPassword = " --new-password-file " + Files.writeString(dir.resolve("new"), "other-1");
    String deny = "acl create Group:temps --deny --topic h --operation read";
    script("user create eve --member-of staff" + samePassword);
    script("acl create eve --topic h --operation read");

    refused(deny, "restrict the access of Group:temps");
    script(deny + " --yes");
    refused("acl delete eve --all", "delete 1 ACL of User:eve");
    refused("user set-groups eve --none", "remove user eve from group staff");
    refused("user set-groups eve --member-of staff,temps", "apply the deny ACLs of group temps");
    refused("user set-password eve" + newPassword, "the current password of user eve");
    refused("user delete eve", "delete user eve");
    run(as("eve", "topic list"));

    script(deny);
    script("user set-groups eve --member-of staff,oncall");
    script("user set-password eve" + samePassword);
    script("quota set eve --produce 1MiB");
    script("quota delete eve");

    script("acl delete eve --all --yes");
    script("user set-groups eve --none --yes");
    script("user set-password eve --yes" + newPassword);
    assertEquals(1, WarmCommands.run(as("eve", "topic list").split(" ", -1)).exitCode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topic delete %s                        | topic delete %s --yes; topic create %s      | created again
          topic delete-records %s 0 --before -1  | topic delete %s --yes; topic create %s      | created again
          topic alter %s --config retention.ms=7ms | topic delete %s --yes; topic create %s      | created again
          group undo %s                          | group reset %s --to-offset 9 --yes          | reset again
          group delete %s                        | group reset %s --to-offset 9 --yes          | have moved
          """)
  void aConfirmationIsRefusedIfItsPreviewIsOutdated(String line, String meanwhile, String reason)
      throws Exception {
    String name = "outdated-" + String.join("-", List.of(line.split(" ", -1)).subList(0, 2));
    create(name);
    script("group reset %s --topic %s --to-offset 5 --yes".formatted(name, name));
    String screen =
        terminal(
            1,
            as("admin", line.replace("%s", name)),
            () -> {
              for (String other : meanwhile.replace("%s", name).split("; ", -1)) {
                script(other);
              }
              return "y";
            });
    assertShows(screen, reason + " since the preview; nothing was changed");
    script("topic delete " + name + " --yes");
  }

  @Test
  void severalNamesShareOnePreviewAndOneConfirmation() throws Exception {
    for (String name : List.of("m1", "m2")) {
      create(name);
      script("group reset %s --topic %s --to-offset 5 --yes".formatted(name, name));
    }
    for (String kind : List.of("group", "topic")) {
      refused(kind + " delete m1 m2 m1", "delete 2 " + kind + "s");
      String mistyped = as("admin", kind + " delete m1 m3 --yes");
      assertEquals(1, WarmCommands.run(mistyped.split(" ", -1)).exitCode());

      String screen = terminal(0, as("admin", kind + " delete m1 m2"), () -> "y");

      assertShows(screen.substring(0, screen.indexOf(PROMPT)), "m1", "m2");
      assertEquals(screen.indexOf(PROMPT), screen.lastIndexOf(PROMPT));
      assertFalse(script(kind + " list").matches("(?s).*\\bm[12]\\b.*"));
    }
  }

  @Test
  void creatingAnExistingTopicNamesTheDifferences() throws Exception {
    script(
        "topic create same --partitions 2 --config retention.ms=1d --config cleanup.policy=compact,delete");
    String again = "topic create same --if-not-exists --config ";
    assertEquals(
        "",
        run(as("admin", again + "retention.ms=24h --config cleanup.policy=Delete,compact")).err());
    assertEquals(
        "warning: same has 2 partitions, not 3\nwarning: same has retention.ms=1d, not 2d\n",
        run(as("admin", again + "retention.ms=2d --partitions 3")).err());
    script("topic delete same --yes");
  }

  @Test
  void deletesOnlyTheRecordsThatWereShown() throws Exception {
    create("b");
    script("topic alter b --config deletion.protection.enable=true");
    String screen =
        terminal(
            0,
            as("admin", "topic delete-records b 0 --before -1"),
            () -> {
              produce("b");
              return "y";
            });
    assertShows(screen, "this deletes 100 records", "is protected", "now begins at offset 100");
    assertEquals(100, records("b"));
  }

  @Test
  void pruningShowsThePlanBeforeAnyChange() throws Exception {
    create("c");
    Path file = Files.writeString(dir.resolve("f.yaml"), "topics: [{name: added}]");
    declined(
        "apply --prune --prune-exclude topics:b --allow-data-loss -f " + file,
        "would delete topic c (can delete data)\n  this deletes 100 records",
        "cannot be undone");
  }

  @Test
  @Slow
  void otherChangesAskIfTheyDestroySomething() throws Exception {
    create("d");
    declined("topic alter d --reset retention.ms", "can delete 100 records");
    declined("topic alter d --config cleanup.policy=compact", "up to 100 records");
    declined("topic delete d", "this deletes 100 records", "cannot be undone");
    assertShows(unasked("topic delete d --dry-run"), "this deletes 100 records");
    unasked("topic alter d --config retention.ms=30d");
    unasked("topic delete-records d 0 --before 10 --yes");
    assertEquals(90, records("d"));

    script("user create ops --new-password-file " + dir.resolve("password"));
    script("acl create ops --topic d --operation alter-configs");
    script("quota set ops --produce 1MiB");
    declined("acl delete ops --all", "alter-configs", "Delete 1 ACL of User:ops?");
    declined("quota delete ops", "would remove: produce 1");
    declined("user delete ops", "would delete user ops");
    assertShows(
        terminal(0, as("ops", "topic alter d --config retention.ms=7ms"), () -> "y"),
        "an unknown number of records",
        PROMPT,
        "is now");
  }

  @Test
  @Slow
  void stalledBucketIsNamedBeforeConfirmation() throws Exception {
    try (var minio = Minio.start(dir.resolve("minio"));
        var proxy = new BucketProxy(minio);
        var other =
            BrokerProcess.startBy(
                S3Server.env(proxy.environment()),
                dir.resolve("other"),
                "--bucket",
                S3Server.url("prod"))) {
      String admin = " --admin 127.0.0.1:" + other.httpPort();
      run("topic create t" + admin);
      run("log append t --value x" + admin);
      assertShows(terminal(1, "topic delete t" + admin, () -> "n"), "a recovery point has");
      proxy.stall();
      run("log append t --value y" + admin);
      assertShows(
          terminal(1, "topic delete t --timeout 8" + admin, () -> "n"),
          "may be lost for good",
          PROMPT);
      assertShows(
          terminal(1, "topic delete t" + admin, () -> "n"),
          "this deletes 2 records",
          "cannot be restored",
          PROMPT);

      Path file = Files.writeString(dir.resolve("f.yaml"), "topics: []");
      assertShows(
          run("apply --prune --allow-data-loss -f " + file + admin).err(),
          "may lack the newest records");
    }
  }

  @Test
  void deletingADenyWarnsThatAccessCanWiden() throws Exception {
    script("acl create bob --topic e --operation read");
    assertEquals("", run(as("admin", "acl delete bob --all --dry-run")).err());
    script("acl create bob --topic f --operation read --deny --yes");
    declined("acl delete bob --all", "can widen access");
    assertShows(
        run(as("admin", "acl delete bob --all --yes")).err(), "1 deny ACL can widen access");
  }

  @Test
  void escapeCodesReachAPipeButNotATerminal() throws Exception {
    String value = "a\u001b[31mb\u009b0m\n";
    script("topic create codes --config retention.ms=1d");
    script("produce codes --file " + Files.writeString(dir.resolve("codes"), value));
    String consume = "consume codes --broker 127.0.0.1:" + broker.port();
    String escaped = "a\\u001b[31mb\\u009b0m\n";
    assertShows(unasked(consume + " </dev/null"), escaped);
    assertShows(unasked("search codes"), escaped);
    assertShows(unasked("search codes --output json"), "b\\u009b0m");
    assertShows(terminal(0, as("admin", consume) + " | cat", () -> ""), value);
    assertEquals(value, script("search codes"));
  }

  private static void create(String topic) throws IOException {
    script("topic create " + topic + " --config retention.ms=1d");
    produce(topic);
  }

  private static void produce(String topic) throws IOException {
    script("produce " + topic + " --file " + dir.resolve("records"));
  }

  private static long records(String topic) throws IOException {
    return script("consume " + topic).lines().count();
  }

  private static String as(String user, String line) {
    return "%s --user %s --password-file %s".formatted(line, user, dir.resolve("password"));
  }

  private static String script(String line) throws IOException {
    return run(as("admin", line)).out();
  }

  private static Launcher.Result run(String line) throws IOException {
    Launcher.Result result = WarmCommands.run(line.split(" ", -1));
    assertEquals(0, result.exitCode(), result::toString);
    return result;
  }

  private static void declined(String line, String... expected) throws Exception {
    String before = script("export");
    String screen = terminal(1, as("admin", line), () -> "n");
    assertShows(screen, PROMPT, "no changes made");
    assertShows(screen.substring(0, screen.indexOf(PROMPT)), expected);
    assertEquals(before, script("export"));
  }

  /** Runs the line without a terminal, and expects a refusal that names the loss. */
  private static void refused(String line, String loss) throws Exception {
    String before = script("export");
    Launcher.Result result = WarmCommands.run(as("admin", line).split(" ", -1));
    assertEquals(2, result.exitCode(), result::toString);
    assertShows(result.err(), "no changes made", "add --yes to ", loss);
    assertEquals(before, script("export"));
  }

  private static String unasked(String line) throws Exception {
    return terminal(0, as("admin", line), () -> "n");
  }

  /** Returns the screen. Calls {@code answer} when the prompt appears. */
  private static String terminal(int exitCode, String line, Callable<String> answer)
      throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "script is not installed");
    Path screen = Files.createTempFile(dir, "screen", "");
    var command = new ProcessBuilder("script", "-qec", Launcher.path() + " " + line, "/dev/null");
    command.environment().put("MINIKAFKA_ADMIN", "127.0.0.1:" + broker.httpPort());
    Process process = command.redirectOutput(screen.toFile()).start();
    try (var keyboard = process.getOutputStream()) {
      CommandLineRig.await(
          screen, () -> !process.isAlive() || CommandLineRig.text(screen).contains(PROMPT));
      if (process.isAlive()) {
        keyboard.write((answer.call() + "\n").getBytes(UTF_8));
        keyboard.flush();
      }
      assertTrue(process.waitFor(60, TimeUnit.SECONDS));
    } finally {
      process.destroy();
    }
    String text = Files.readString(screen).replace("\r", "");
    assertEquals(exitCode, process.exitValue(), text);
    return text;
  }

  private static void assertShows(String screen, String... expected) {
    List.of(expected).forEach(text -> assertTrue(screen.contains(text), screen));
  }
}
