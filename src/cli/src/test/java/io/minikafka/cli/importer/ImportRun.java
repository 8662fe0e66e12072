package io.minikafka.cli.importer;

import io.minikafka.cli.command.Failures;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import picocli.CommandLine;

/** The command on a thread of its own. */
public final class ImportRun implements AutoCloseable {
  private final ImportCommand command = new ImportCommand();
  private final StringWriter output = new StringWriter();
  private final CompletableFuture<Integer> exitCode;

  public ImportRun(String from, String to, String... options) {
    List<String> words = new ArrayList<>(List.of("--from", from, "--broker", to));
    words.addAll(List.of(options));
    PrintWriter both = new PrintWriter(output, true);
    CommandLine line = Failures.toldBy(new CommandLine(command)).setOut(both).setErr(both);
    exitCode =
        CompletableFuture.supplyAsync(
            () -> line.execute(words.toArray(String[]::new)), Thread.ofPlatform().daemon()::start);
  }

  /** Waits for the end, and checks the exit code and parts of the output. */
  public void expect(int code, String... parts) {
    Assertions.assertEquals(code, exitCode.orTimeout(50, TimeUnit.SECONDS).join(), this::toString);
    for (String part : parts) {
      Assertions.assertTrue(toString().contains(part), this::toString);
    }
  }

  /** What Ctrl-C does. */
  @Override
  public void close() {
    command.cutover.countDown();
  }

  /** Both output streams, with the columns of tables one space apart. */
  @Override
  public String toString() {
    return output.toString().replaceAll(" +", " ");
  }
}
