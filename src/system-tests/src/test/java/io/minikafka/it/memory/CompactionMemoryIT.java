package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compaction in a broker with a 64 MiB heap, and with the heap of a 512 MiB memory limit. */
@Timeout(180)
@Slow
class CompactionMemoryIT {
  @ParameterizedTest
  @CsvSource({"2500000, -Xmx64m", "5000000, -XX:MaxRAM=512m"})
  void compactsMillionsOfRecordsWithTenKeys(int count, String memory, @TempDir Path dir)
      throws Exception {
    String tenKeys = "0:a\n1:b\n2:c\n3:d\n4:e\n5:f\n6:g\n7:h\n8:i\n9:j\n";
    Path records = Files.writeString(dir.resolve("records"), tenKeys.repeat(count / 10));
    try (var broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=" + memory),
            dir.resolve("data"),
            "-Dminikafka.storage.retention-check-interval-ms=100")) {
      String admin = " --admin 127.0.0.1:" + broker.httpPort();
      String data = " --broker 127.0.0.1:" + broker.port();
      run("topic create t" + admin);
      run("produce t --key-separator : --file " + records + data);
      run(
          "topic alter t --yes --config cleanup.policy=compact --config max.compaction.lag.ms=1"
              + admin);
      String removed = "compaction_removed_records_total " + (count - 10);
      while (!broker.body("/q/metrics").contains(removed)) {
        Thread.sleep(100);
      }
      assertEquals(tenKeys, run("consume t --format %k:%v\\n" + data));
    }
  }

  private static String run(String line) throws Exception {
    Launcher.Result result = WarmCommands.run(line.split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }
}
