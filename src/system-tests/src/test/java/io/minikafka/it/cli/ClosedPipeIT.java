package io.minikafka.it.cli;

import static io.minikafka.it.fixture.CommandLineRig.lines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import io.minikafka.suite.Poll;
import io.minikafka.suite.TestTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code consume --group} commits when its output is a pipe or a socket. */
class ClosedPipeIT {
  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  /** Waits until the group has committed all 1,000 records. */
  private static final String AWAIT_COMMIT =
      "until MINIKAFKA group describe g --output json 2>&1 </dev/null"
          + " | grep -c '\"committedOffset\":1000' >/dev/null;"
          + " do sleep 0.1; [ $SECONDS -lt 40 ] || exit 3; done";

  private CommandLineRig rig;

  @BeforeEach
  void fill() throws Exception {
    rig = SHARED.get();
    rig.ok("topic", "create", "t");
    rig.produce("t", 0, 1000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--follow", "--max 500"})
  void outputThatFitsIntoThePipeRepeats(String option) throws Exception {
    rig.ok("consume", "t", "--group", "g", "--max", "10");
    Launcher.Result result = pipe(option + " | head -2");
    assertEquals(lines(10, 12), result.out());
    assertTrue(result.err().contains("the next run repeats"), result::err);
    assertTrue(result.err().contains("a reader that reads to the end"), result::err);
    assertEquals(lines(10, 1000), rest());
  }

  @Test
  void aPeriodicCommitIsTakenBackButNotBeforeTheLogStart() throws Exception {
    pipe(
        "--follow | { head -1000 >/dev/null; %s; MINIKAFKA topic delete-records t 0 --before 5 --yes; }"
            .formatted(AWAIT_COMMIT));
    assertEquals(lines(5, 1000), rest());
  }

  @Test
  void aReaderThatExitsAfterTheLastWriteLosesNothing() throws Exception {
    pipe("| { read -r -N 1; sleep 0.5; }");
    assertEquals(lines(0, 1000), rest());
  }

  @Test
  void aPagerMayPauseForLongerThanAnIdleReader() throws Exception {
    Launcher.Result result = pipe("| { read -r; sleep 17; cat; }");
    assertEquals(lines(1, 1000), result.out());
    assertEquals("", rest());
  }

  /** The shell's read takes exactly one line from the pipe. */
  @Test
  void aRunningMemberCommitsOnlyTheLinesThatHaveLeftThePipe() throws Exception {
    String awaitCommit = AWAIT_COMMIT.replace(":1000", ":3,");
    pipe("--follow | { read -r; read -r; read -r; %s; }".formatted(awaitCommit));
  }

  @Test
  void theOnlyRecordIsCommittedIfTheReaderTookItWhole() throws Exception {
    assertEquals(new Launcher.Result(0, "0\n", ""), pipe("--max 1 | head -1"));
    String note = pipe("--max 1 | read -r -N 1").err();
    assertTrue(note.contains("the next run repeats"), note);
    assertEquals(lines(1, 1000), rest());
  }

  @Test
  void aReaderThatWaitsForTheExitGetsEverythingButCommitsNothing(@TempDir Path dir)
      throws Exception {
    Launcher.Result result =
        rig.shell(
            ("{ timeout 55 MINIKAFKA consume t --group g; echo $? >%1$s; }"
                    + " | { until [ -s %1$s ]; do sleep 0.1; done; cat - %1$s; }")
                .formatted(dir.resolve("exit")));
    assertEquals(lines(0, 1000) + "1\n", result.out());
    assertTrue(result.err().contains("left 1000 records in the pipe"), result::err);
    assertEquals(lines(0, 1000), rest());
  }

  @Test
  void onlyTheLastMebibyteRepeats() throws Exception {
    rig.produce("t", 1000, 600_000);
    pipe("| head -400000 >/dev/null");
    String rest = rest();
    int next = Integer.parseInt(rest.substring(0, rest.indexOf('\n')));
    // A line has 7 bytes there, so 1 MiB holds about 150,000. The pipe holds up to as many.
    assertTrue(next > 240_000 && next <= 400_000, () -> "continues at " + next);
    assertEquals(lines(next, 600_000), rest);
  }

  @Test
  void aPartitionThatMovedToAnotherMemberDoesNotRepeat(@TempDir Path dir) throws Exception {
    rig.ok("topic", "alter", "t", "--partitions", "2");
    Path second = Files.writeString(dir.resolve("second"), lines(1000, 2000));
    rig.ok("produce", "t", "--partition", "1", "--file", second.toString());
    Path exit = dir.resolve("exit");
    Path out = dir.resolve("out");
    String reader =
        "timeout 55 sh -c 'head -2000 >/dev/null; until [ -e %s ]; do sleep 0.1; done'"
            .formatted(exit);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var first = threads.submit(() -> pipe("--follow | " + reader));
      awaitTwice("\"committedOffset\":1000");
      Process other = rig.background(out, "consume", "t", "--group", "g", "--follow");
      awaitTwice("\"owned\":[{");
      Files.createFile(exit);
      first.get();
      CommandLineRig.await(out, () -> CommandLineRig.text(out).lines().count() >= 1000);
      other.destroy();
      other.waitFor();
    }
    assertTrue(List.of(lines(0, 1000), lines(1000, 2000)).contains(CommandLineRig.text(out)));
    assertEquals("", rest());
  }

  private void awaitTwice(String field) throws Exception {
    Poll.await(() -> {
      String group = rig.run("group", "describe", "g", "--output", "json").out();
      return group.indexOf(field) < group.lastIndexOf(field);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat", "{ sleep 1; cat; }", "while read -r n; do echo $n; done"})
  void aReaderThatTakesEverythingCommitsEverything(String reader) throws Exception {
    Launcher.Result result = pipe("| " + reader);
    assertEquals(lines(0, 1000), result.out());
    assertEquals("", result.err());
    assertEquals("", rest());
  }

  @Test
  void aSocketThatNobodyReadsCommitsNothing(@TempDir Path dir) throws Exception {
    Launcher.Result result = socket(dir, "", "child.wait()");
    assertEquals(1, result.exitCode(), result::err);
    assertTrue(result.err().contains("left 1000 records in the pipe"), result::err);
    assertEquals(lines(0, 1000), rest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--follow", "--max 1"})
  void aSocketThatIsClosedEarlyRepeats(String option, @TempDir Path dir) throws Exception {
    Launcher.Result result = socket(dir, option, "ours.recv(1); ours.close()");
    assertEquals(0, result.exitCode(), result::err);
    assertTrue(result.err().contains("the next run repeats"), result::err);
    assertEquals(lines(0, 1000), rest());
  }

  @Test
  void aSocketThatIsClosedWhileItIsFullRepeats(@TempDir Path dir) throws Exception {
    rig.produce("t", 1000, 100_000);
    Launcher.Result result = socket(dir, "", "ours.recv(1); time.sleep(1); ours.close()");
    assertEquals(0, result.exitCode(), result::err);
    assertEquals(lines(0, 100_000), rest());
  }

  @Test
  void aSocketThatIsReadToTheEndCommitsEverything(@TempDir Path dir) throws Exception {
    rig.produce("t", 1000, 100_000);
    Launcher.Result result = socket(dir, "", "sys.stdout.write(ours.makefile().read())");
    assertEquals(new Launcher.Result(0, lines(0, 100_000), ""), result);
    assertEquals("", rest());
  }

  /** Node's {@code spawn} gives its child a Unix socket like this in place of a pipe. */
  private Launcher.Result socket(Path dir, String option, String reader) throws Exception {
    String parent =
        """
        import socket, subprocess, sys, time
        ours, theirs = socket.socketpair()
        child = subprocess.Popen(sys.argv[1:], stdout=theirs)
        theirs.close()
        %s
        sys.exit(child.wait())
        """
            .formatted(reader);
    TestTools.require("python3");
    return rig.shell(
        "python3 %s timeout 55 MINIKAFKA consume t --group g %s"
            .formatted(Files.writeString(dir.resolve("parent.py"), parent), option));
  }

  private Launcher.Result pipe(String end) throws Exception {
    Launcher.Result result = rig.shell("timeout 55 MINIKAFKA consume t --group g " + end);
    assertEquals(0, result.exitCode(), result::err);
    return result;
  }

  private String rest() throws Exception {
    return rig.ok("consume", "t", "--group", "g");
  }
}
