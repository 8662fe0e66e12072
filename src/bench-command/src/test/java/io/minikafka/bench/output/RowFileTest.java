package io.minikafka.bench.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowFileTest {
  @TempDir Path dir;

  @Test
  void rowsSurviveAKilledRun() throws Exception {
    Process run =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Endless.class.getName(),
                dir.toString())
            .redirectErrorStream(true)
            .start();
    // It says so when a row is written, and then waits for ever without closing anything.
    assertEquals('w', run.getInputStream().read());

    run.destroyForcibly();

    assertTrue(run.waitFor(60, TimeUnit.SECONDS));
    assertEquals(List.of("produce", "flush"), experiments());
    assertEquals(2, Files.readAllLines(dir.resolve("rows.jsonl")).size());
  }

  /** A run that never ends. */
  static final class Endless {
    private Endless() {}

    public static void main(String[] args) throws IOException, InterruptedException {
      RowFile file = RowFile.open(Path.of(args[0]));
      file.write(row("produce"));
      file.write(row("flush"));
      System.out.write('w');
      System.out.flush();
      Thread.currentThread().join();
    }
  }

  @Test
  void laterRunAddsItsRows() throws IOException {
    write("produce");
    write("flush");
    assertEquals(List.of("produce", "flush"), experiments());
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-01-31T12:00", "2026,\"1 x 50 ms, 8", "\n"})
  void truncatedLineIsSkippedAndOtherRowsAreKept(String partial) throws IOException {
    write("produce");
    Files.writeString(dir.resolve("rows.csv"), partial, StandardOpenOption.APPEND);
    write("flush");
    assertEquals(List.of("produce", "flush"), experiments());
  }

  @Test
  void fileWithOtherColumnsIsRefused() throws IOException {
    Files.writeString(dir.resolve("rows.csv"), "run,colour\n");
    IOException refusal = assertThrows(IOException.class, () -> RowFile.open(dir));
    assertTrue(refusal.toString().contains("--out"), refusal::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsRowsSavedByASpreadsheet(Charset charset) throws IOException {
    Files.writeString(dir.resolve("rows.csv"), "\uFEFFexperiment,reps\r\nflush,3\r\n", charset);
    assertEquals(List.of("flush"), experiments());
  }

  @Test
  void directoryWithoutRowsIsAnError() {
    IOException refusal = assertThrows(IOException.class, () -> RowFile.read(dir));
    assertTrue(refusal.toString().contains("no rows: "), refusal::toString);
  }

  private void write(String experiment) throws IOException {
    RowFile.open(dir).write(row(experiment));
  }

  private static Row row(String experiment) {
    return Row.builder().text(Column.EXPERIMENT, experiment).build();
  }

  private List<String> experiments() throws IOException {
    return RowFile.read(dir).stream().map(row -> row.text(Column.EXPERIMENT)).toList();
  }
}
