package io.minikafka.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.output.RowFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfSystemProperty(
    named = "interop",
    matches = "true",
    disabledReason = "starts Apache Kafka; enable with -Dinterop=true")
class KafkaComparisonIT {
  @TempDir Path dir;

  @Test
  void comparisonUsesNormalLoggingStatesBothHeapsAndRunsPerfTools() throws Exception {
    Path output = dir.resolve("output");
    Process run =
        new ProcessBuilder("src/bench/kafka/run", "compare", "--quick", "--out", dir.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(run.waitFor(15, TimeUnit.MINUTES));
    } finally {
      run.destroy();
    }
    assertEquals(0, run.exitValue(), Files.readString(output));

    List<String> log = Files.readAllLines(dir.resolve("kafka.log"));
    assertTrue(log.stream().anyMatch(line -> line.contains("] INFO ")));
    assertEquals(
        List.of(), log.stream().filter(line -> line.matches(".*] (DEBUG|TRACE) .*")).toList());
    List<Row> rows = RowFile.read(dir);
    assertEquals(7, rows.stream().filter(row -> !row.text(Column.KAFKA_RATIO).isEmpty()).count());
    assertEquals(
        4, rows.stream().filter(row -> row.text(Column.CLIENT).equals("perf-tools")).count());
    assertEquals(
        List.of("kafka -Xms1g -Xmx1g", "minikafka -Xmx1g"),
        rows.stream()
            .filter(row -> row.text(Column.EXPERIMENT).equals("process"))
            .map(row -> row.text(Column.SYSTEM) + " " + row.text(Column.VARIANT))
            .toList());
  }
}
