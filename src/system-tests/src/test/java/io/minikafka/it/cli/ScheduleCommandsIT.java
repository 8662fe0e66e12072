package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator declares and sees of a schedule. */
@Timeout(240)
class ScheduleCommandsIT {
  @TempDir Path dir;

  @Test
  void aDeclaredScheduleShowsItsStateAndKeepsItsTarget() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      Path file = dir.resolve("topics.yaml");
      Files.writeString(file, "topics: [{name: later, config: {schedule.target.topic: '007'}}]");
      rig.ok("apply", "-f", file.toString());
      assertContains("007", rig.ok("export"));

      Instant due = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.SECONDS);
      assertEquals(0, rig.shell("echo x | MINIKAFKA produce later --key a --at " + due).exitCode());
      String json =
          """
          "schedule":{"targetTopic":"007","paused":false,"nextDueTime":"%s","latenessSeconds":0,"blockedReason":"the target '007' does not exist"""
              .formatted(due);
      Poll.await(() -> rig.ok("topic", "describe", "later", "--output", "json").contains(json));
      assertContains("jobs wait: the target '007'", rig.ok("topic", "describe", "later"));
      String page = rig.broker().body("/ui/topics/later");
      assertContains("Next job due", page);
      assertContains("does not exist; create that topic", page);

      Files.writeString(file, "topics: [{name: later}]");
      assertFails(
          "cannot be removed", rig.run("apply", "-f", file.toString(), "--allow-data-loss"));
      assertFails("after now", rig.shell("echo x | MINIKAFKA produce later --key a --at 30d"));
      assertFails("due time", rig.shell("echo x | MINIKAFKA produce later --key a --at +400d"));
      assertFails("no key", rig.shell("echo x | MINIKAFKA produce later --at +1d"));
    }
  }

  private static void assertFails(String error, Launcher.Result result) {
    assertTrue(result.exitCode() > 0, result::out);
    assertContains(error, result.err());
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
