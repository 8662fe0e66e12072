package io.minikafka.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cli.command.Change;
import io.minikafka.cli.command.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What becomes of a command whose output cannot be written. */
class StandardOutputTest {
  private final PrintStream before = System.out;
  private final StringWriter err = new StringWriter();

  @Command(name = "look", mixinStandardHelpOptions = true)
  static class Look implements Change {
    @Option(names = "--dry-run")
    boolean dryRun;

    @Override
    public Integer call() {
      System.out.print("not flushed");
      return 0;
    }
  }

  @AfterEach
  void giveBack() {
    System.setOut(before);
  }

  @Test
  void failedWriteExitsWithTheReason() {
    assertEquals(1, run("No space left on device", "--dry-run"));
    assertEquals(
        "look: standard output cannot be written: No space left on device\n", err.toString());
  }

  @Test
  void failedWriteReportsThatTheChangeWasApplied() {
    assertEquals(1, run("No space left on device"));
    assertEquals(
        "look: standard output cannot be written: No space left on device;"
            + " the change was applied\n",
        err.toString());
  }

  @Test
  void brokenPipeIsASuccess() {
    assertEquals(0, run("Broken pipe"));
    assertEquals("", err.toString());
  }

  @Test
  void failedWriteOfTheHelpReportsNoChange() {
    assertEquals(1, run("No space left on device", "--help"));
    assertEquals(
        "look: standard output cannot be written: No space left on device\n", err.toString());
  }

  private int run(String failure, String... words) {
    StandardOutput.take(
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException(failure);
          }
        },
        StandardCharsets.UTF_8);
    return Failures.toldBy(new CommandLine(new Look()))
        .setOut(new PrintWriter(System.out, true))
        .setErr(new PrintWriter(err, true))
        .execute(words);
  }
}
