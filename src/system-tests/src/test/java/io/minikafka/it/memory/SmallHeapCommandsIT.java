package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands with the smallest heap that the launcher gives them next to a broker. */
@Slow
class SmallHeapCommandsIT {
  @TempDir Path dir;

  @Test
  void streamMoreThanTheHeapAndNameTheLimitWhenARecordDoesNotFit() throws Exception {
    Path small = Files.writeString(dir.resolve("small"), ("x".repeat(999) + "\n").repeat(40_000));
    Path large = Files.writeString(dir.resolve("large"), "x".repeat(15_000_000));
    try (BrokerProcess broker = BrokerProcess.start(dir.resolve("data"))) {
      assertEquals(0, run(broker, "16m", "topic", "create", "t", "--partitions", "8").exitCode());
      Result produced = run(broker, "16m", "produce", "t", "--file", small.toString());
      assertEquals(0, produced.exitCode(), produced::err);
      Result consumed = run(broker, "16m", "consume", "t", "--format", "%p");
      assertEquals(40_000, consumed.out().length(), consumed::err);

      assertEquals(0, run(broker, "256m", "produce", "t", "--file", large.toString()).exitCode());
      Result failed = run(broker, "16m", "consume", "t", "--from", "-1", "--follow");
      assertEquals(1, failed.exitCode());
      assertTrue(failed.err().contains("out of memory"), failed::err);
      assertEquals(1, failed.err().lines().count(), failed::err);
    }
  }

  private static Result run(BrokerProcess broker, String heap, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(Launcher.path().toString()));
    command.addAll(List.of(words));
    return Launcher.runCommand(
        Map.of(
            "JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx" + heap,
            "MINIKAFKA_BROKER", "127.0.0.1:" + broker.port(),
            "MINIKAFKA_ADMIN", "127.0.0.1:" + broker.httpPort()),
        command,
        60);
  }
}
