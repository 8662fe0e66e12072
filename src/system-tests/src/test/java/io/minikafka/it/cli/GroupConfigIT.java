package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.it.fixture.CommandLineRig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code group alter} and {@code group configs}. */
@Timeout(120)
class GroupConfigIT {
  private static final String KEY = "consumer.session.timeout.ms";

  @Test
  void configSurvivesAKillUntilItIsReset(@TempDir Path dir) throws Exception {
    try (CommandLineRig rig = new CommandLineRig(dir)) {
      assertEquals(
          "is now: " + KEY + " = 10s (group)\n",
          rig.ok("group", "alter", "jobs", "--config", KEY + "=10s"));
      assertEquals(
          "would be: " + KEY + " = 45s (broker)\n",
          rig.ok("group", "alter", "jobs", "--reset", KEY, "--dry-run"));
      var refused = rig.run("group", "alter", "jobs", "--config", KEY + "=1");
      assertTrue(refused.err().contains("must be 100 to 1800000"), refused.err());

      rig.broker().kill();
      rig.startAgain();

      var json =
          new ObjectMapper().readTree(rig.ok("group", "configs", "jobs", "--output", "json"));
      assertEquals("10000", json.get("settings").get(KEY).get("value").asText());
      rig.ok("group", "alter", "jobs", "--reset", KEY);
      String table = rig.ok("group", "configs", "jobs").replaceAll(" +", " ");
      assertTrue(table.contains(KEY + " 45s broker 100ms to 30m"), table);
      assertTrue(
          table.contains("share.partition.max.record.locks 2000 broker 100 to 10000"), table);
    }
  }
}
