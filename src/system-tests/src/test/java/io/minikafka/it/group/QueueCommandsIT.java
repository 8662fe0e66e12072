package io.minikafka.it.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show, pause and purge a queue. */
@Timeout(300)
@NullMarked
public class QueueCommandsIT {
  /** It would clear a terminal twice. */
  private static final String ERROR = "bad\u001b[2J\u009b2J\nmail";

  @TempDir Path dir;

  @Test
  void commandsShowAndStopAQueue() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("group", "alter", "g", "--config", "share.record.lock.duration.ms=1h");
      for (int i = 0; i < 4; i++) {
        post(rig, "topics/jobs/records?key=k%1B" + i, "job");
      }
      post(rig, "receipts/" + take(rig) + "/reject", ERROR);
      take(rig);

      assertLinesMatch(
          List.of(
              "JOB +KEY +VALUE +STATE +ATTEMPT +ADDED +FOR +ENDS-IN +ERROR",
              "jobs:0:1  k\\\\u001b1  job    running +1  \\S+Z +\\S+s +\\d+\\w.*",
              "jobs:0:0  k\\\\u001b0  job    failed +1 .* \\Qrejected: bad\\u001b[2J\\u009b2J\\nmail\\E",
              "jobs:0:2  k\\\\u001b2  job    waiting +-  \\S+Z +- +-"),
          rig.ok("group", "jobs", "g", "--max", "3").lines().toList());
      String json = rig.ok("group", "jobs", "g", "--state", "failed", "--output", "json");
      assertTrue(json.contains("\"text\":\"bad\\u001B[2J\\u009b2J\\nmail\""), json);
      assertTrue(
          rig.run("group", "jobs", "g", "--key", "x").err().startsWith("No job with this key"));

      rig.ok("group", "pause", "g");
      rig.broker().kill();
      rig.startAgain();
      assertLinesMatch(
          List.of(
              "g is .*", "2 waiting, 1 running, 0 retrying, 1 failed", "paused since .*", ">>>>"),
          rig.ok("group", "describe", "g").lines().toList());
      assertTrue(
          rig.ok("group", "list", "--output", "json").contains("\"counts\":{\"waiting\":2,"));
      assertTrue(rig.ok("lag", "--output", "json").contains("\"pausedAt\":"));
      assertTrue(rig.broker().body("/v1/groups/g").contains("\"paused\":true"));

      assertFails(
          2, "--yes to purge 2 jobs of group g (1 running job", rig.run("group", "purge", "g"));
      assertTrue(rig.typed("y", "group purge g").contains("purged 2 jobs of group g"));
      assertEquals(
          "purged 1 failed job of group g\n", rig.ok("group", "purge", "g", "--failed", "--yes"));
      assertEquals(
          "resumed g: 0 waiting, 1 running, 0 retrying, 0 failed\n",
          rig.ok("group", "resume", "g"));
      assertFalse(rig.ok("group", "resume", "g").startsWith("resumed"));
    }
  }

  @Test
  void commandsExplainOtherGroupsAndADeletion() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("group", "reset", "readers", "--topic", "jobs", "--to-earliest", "--yes");
      for (String command : List.of("jobs", "pause", "resume", "purge")) {
        assertFails(1, "group readers is not a share group", rig.run("group", command, "readers"));
        assertFails(1, "there is no group 'g'", rig.run("group", command, "g"));
      }

      rig.ok(
          "group",
          "alter",
          "g",
          "--config",
          "share.session.timeout.ms=2s",
          "--config",
          "share.heartbeat.interval.ms=500");
      rig.produce("jobs", 0, 3);
      post(rig, "receipts/" + take(rig) + "/reject", "");
      Poll.await(() -> rig.ok("group", "describe", "g").contains("; no workers"));
      String preview = rig.ok("group", "delete", "g", "--dry-run");
      assertTrue(preview.contains("The group forgets 2 waiting or retrying jobs"), preview);
      assertTrue(preview.contains("The group forgets 1 failed job"), preview);
    }
  }

  private static String take(CommandLineRig rig) throws Exception {
    var job = post(rig, "groups/g/topics/jobs/next?wait=30s", "");
    return job.headers().firstValue("Minikafka-Receipt").orElseThrow();
  }

  private static HttpResponse<String> post(CommandLineRig rig, String path, String body)
      throws Exception {
    var uri = URI.create("http://127.0.0.1:%d/v1/%s".formatted(rig.broker().httpPort(), path));
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body)).build();
      HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
      assertTrue(response.statusCode() < 300, response::body);
      return response;
    }
  }

  private static void assertFails(int code, String text, Launcher.Result result) {
    assertEquals(code, result.exitCode(), result::err);
    assertTrue(result.err().contains(text), result::err);
  }
}
