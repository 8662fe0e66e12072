package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import io.minikafka.suite.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Commands that succeed, but probably not as their user meant. */
@Timeout(180)
class WarningsIT {
  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  @TempDir Path dir;

  @Test
  void consumeWarnsOfRecordsThatItCommittedIntoAClosedPipe() throws Exception {
    CommandLineRig rig = SHARED.get();
    rig.ok("topic", "create", "t");
    rig.produce("t", 0, 1000);
    Launcher.Result result = rig.shell("MINIKAFKA consume t --group g | head -3");
    assertEquals(0, result.exitCode(), result::err);
    assertTrue(result.err().contains("the group committed 1000 records"), result::err);
    assertEquals("", rig.shell("MINIKAFKA consume t --group all | cat").err());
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
