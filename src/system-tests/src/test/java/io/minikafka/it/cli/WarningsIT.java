package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that succeed, but probably not as their user meant. */
@Timeout(180)
class WarningsIT {
  @TempDir Path dir;

  @Test
  void produceWarnsIfItCannotReadTheTopicsKeysInTime() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "slow", "--partitions", "2");
      Path record = Files.writeString(dir.resolve("record"), "k:" + "v".repeat(200_000));
      String[] produce = {"produce", "slow", "--key-separator", ":", "--file", record.toString()};
      rig.ok(produce);
      // This fetch exceeds the quota, which delays the next one by a minute.
      rig.ok("quota", "set", "--default", "--fetch", "1KiB");
      rig.ok("consume", "slow", "--max", "1");

      Launcher.Result result = rig.run(produce);
      assertFalse(result.err().contains("warning"), "the HTTP port reports the hash");
      result =
          rig.shell(
              "MINIKAFKA " + String.join(" ", produce) + " --admin 127.0.0.1:" + FreePorts.next());
      assertEquals(0, result.exitCode(), result::err);
      assertTrue(result.err().contains("cannot read the recent keys of slow"), result::err);
    }
  }

  @Test
  @Slow
  void serveWarnsOfABatchLimitThatDoesNotFitItsMemory() throws Exception {
    try (var broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxDirectMemorySize=64m"),
            dir.resolve("data"),
            "-Dminikafka.log.max-message-bytes=50000000")) {
      assertTrue(
          broker.output().contains("is 50000000, but the memory limits a batch to 8384512 bytes"),
          broker.output());
    }
  }
}
