package io.minikafka.it.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts existing data with Kafka variables that keep fewer records. */
class LoweredDefaultIT {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "KAFKA_LOG_RETENTION_MS=7, minikafka.log.retention-ms was lowered from unlimited to 7 ms",
    "KAFKA_LOG_CLEANUP_POLICY=compact, the default cleanup.policy was changed to include compact"
  })
  void recordsAreHeldUntilRetentionIsResumedWithYes(String variable, String reason)
      throws Exception {
    Path data = dir.resolve("data");
    Path records =
        Files.writeString(dir.resolve("records"), ("key:" + "x".repeat(600) + "\n").repeat(20));
    try (var broker = BrokerProcess.start(data)) {
      for (String topic : List.of("held", "own")) {
        run(broker, 0, "topic create " + topic + " --config segment.bytes=1024");
        run(broker, 0, "produce " + topic + " --batch 1 --key-separator : --file " + records);
      }
      broker.terminate();
    }
    try (var broker =
        BrokerProcess.startBy(
            List.of(
                "env",
                variable,
                "KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:0",
                "KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS=50"),
            data,
            "--kafka-env")) {
      // A topic's own config is not held, so it shows that the deletion would have run.
      run(broker, 0, "topic alter own --config cleanup.policy=compact --yes");
      awaitDeletion(broker, "own");
      assertEquals(20, count(broker, "held"));

      var refusal = run(broker, 2, "broker resume-retention");
      assertTrue(refusal.err().contains("add --yes"), refusal::err);
      assertTrue(refusal.out().contains(reason), refusal::out);
      assertEquals(20, count(broker, "held"));
      run(broker, 0, "broker resume-retention --yes");
      awaitDeletion(broker, "held");
    }
  }

  private static void awaitDeletion(BrokerProcess broker, String topic) throws Exception {
    new Poll(60, 50).until(() -> "a deletion in " + topic, () -> count(broker, topic) < 20);
  }

  /** Unlike {@code consume}, a search tolerates records that are deleted meanwhile. */
  private static long count(BrokerProcess broker, String topic) throws IOException {
    return run(broker, 0, "search " + topic).out().lines().count();
  }

  private static Launcher.Result run(BrokerProcess broker, int exitCode, String line)
      throws IOException {
    String address =
        line.startsWith("produce")
            ? " --broker 127.0.0.1:" + broker.port()
            : " --admin 127.0.0.1:" + broker.httpPort();
    Launcher.Result result = WarmCommands.run((line + address).split(" ", -1));
    assertEquals(exitCode, result.exitCode(), result::toString);
    return result;
  }
}
