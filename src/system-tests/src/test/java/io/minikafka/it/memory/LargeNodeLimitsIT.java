package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pools of a node with many cores do not lower the limits that Sizing lists. */
class LargeNodeLimitsIT {
  @ParameterizedTest
  @CsvSource({"-XX:MaxRAM=1g, 53", "-Xmx2g -XX:MaxDirectMemorySize=256m, 55"})
  void largestRequestFollowsTheDirectMemory(String memory, long expectedMib, @TempDir Path dir)
      throws Exception {
    List<String> prefix = List.of("env", "JAVA_OPTS=-XX:ActiveProcessorCount=64 " + memory);
    try (var broker = BrokerProcess.startBy(prefix, dir.resolve("data"))) {
      String output = broker.output();
      Matcher limit = Pattern.compile("net.max-frame-bytes=(\\d+)").matcher(output);
      assertTrue(limit.find(), output);
      assertEquals(expectedMib, Long.parseLong(limit.group(1)) >> 20);
    }
  }
}
