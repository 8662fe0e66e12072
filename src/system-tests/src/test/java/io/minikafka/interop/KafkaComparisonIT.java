package io.minikafka.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Interop;
import io.minikafka.suite.TestTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Interop
class KafkaComparisonIT {
  @TempDir Path dir;

  @Test
  void comparisonFillsEveryTableWithKafkaLoggingNormally() throws Exception {
    compare(
        "--rows first_writes,clients,saturation,tls --partitions 3 --produce-mb 8 --fetch-ms 50"
            + " --client-ms 100");

    List<String> log = Files.readAllLines(dir.resolve("kafka.log"));
    assertTrue(log.stream().anyMatch(line -> line.contains("] INFO ")));
    assertEquals(
        List.of(), log.stream().filter(line -> line.matches(".*] (DEBUG|TRACE) .*")).toList());
    String tables = Files.readString(dir.resolve("comparison.md"));
    assertEquals(12, tables.lines().filter(line -> line.startsWith("| 3 |")).count(), tables);
    assertEquals(18, tables.lines().filter(line -> line.startsWith("| 16, TLS, ")).count(), tables);
    assertTrue(Files.readString(dir.resolve("comparison.svg")).contains(">16, TLS, zstd<"));
  }

  @Test
  void everydayWorkloadsFillTheirTables() throws Exception {
    String python = System.getProperty("interop.python", "/usr/bin/python3");
    Process probe = new ProcessBuilder("sh", "-c", python + " -c 'import confluent_kafka'").start();
    TestTools.require(probe.waitFor() == 0, "confluent_kafka");

    compare(
        "--rows services,small,series --services-warm-up-ms 0 --services-ms 500 --small-ms 300"
            + " --sides kafka_fsync --python "
            + python);

    String tables = Files.readString(dir.resolve("comparison.md"));
    assertEquals(11, tables.lines().filter(line -> line.endsWith(") |")).count(), tables);
    String log = Files.readString(dir.resolve("kafka-fsync/kafka.log"));
    assertTrue(log.contains("log.flush.interval.messages = 1\n"));
  }

  @Test
  void bothClientsReplayBothBatchSizes() throws Exception {
    TestTools.require("kcat");

    compare("--rows replay --replay-mb 1");

    String tables = Files.readString(dir.resolve("comparison.md"));
    assertEquals(4, tables.lines().filter(line -> line.endsWith(") |")).count(), tables);
  }

  private void compare(String options) throws Exception {
    Path output = dir.resolve("output");
    String command =
        "src/benchmarks/run compare --sides kafka,minikafka --reps 1 --warm-up-ms 0 --out \"$0\" "
            + options;
    Process run =
        new ProcessBuilder("sh", "-c", "exec " + command, dir.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(run.waitFor(15, TimeUnit.MINUTES));
    } finally {
      run.destroy();
    }
    assertEquals(0, run.exitValue(), Files.readString(output));
  }
}
