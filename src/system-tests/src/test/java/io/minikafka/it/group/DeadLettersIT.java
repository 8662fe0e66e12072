package io.minikafka.it.group;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.console.Browser;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.jobs.CleanedQueue;
import io.minikafka.suite.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The failed records of a share group in the CLI and the console. */
@Timeout(300)
@Slow
public class DeadLettersIT {
  /**
   * Whether every visible cell of the first row is low, inside the window and clear of the others.
   */
  private static final String ROW_IS_READABLE =
      """
      const cells = [...document.querySelector('tbody tr').cells]
        .filter(cell => cell.checkVisibility()).map(cell => cell.getBoundingClientRect());
      return cells.every((cell, i) => cell.right <= innerWidth && cell.height < 100
        && (i === 0 || cell.left >= cells[i - 1].right - 1 || cell.top >= cells[i - 1].bottom));
      """;

  @TempDir Path dir;

  @Test
  void commandsFindDropsAndSendLettersBack() throws Exception {
    try (var rig = start()) {
      reject(rig, 2);
      assertTrue(
          rig.broker()
              .output()
              .contains("group 'g' keeps failed offsets of jobs/0: 0 to 1 (rejected)"));
      assertTrue(
          rig.broker()
              .body("/q/metrics")
              .contains("minikafka_share_dropped_records_total{reason=\"rejected\"} 2.0"));
      rig.broker().kill();
      rig.startAgain();
      assertLinesMatch(
          List.of("FAILED .*", "\\S+:\\d\\d(\\.\\d{3})?Z +jobs +0 +0 +2 +rejected"),
          rig.ok("group", "dead-letters", "g").lines().toList());
      assertFalse(rig.run("doctor").out().contains("cannot be written"));
      assertEquals(
          "sent 1 dead letter back to group g\n",
          rig.ok("group", "redrive", "g", "--letter", "jobs:0:1", "--yes"));
      assertFails(
          1, "sent back before", rig.run("group", "redrive", "g", "--letter", "jobs:0:1", "--yes"));
      assertEquals(
          "sent 1 dead letter back to group g\n", rig.ok("group", "redrive", "g", "--yes"));
      acknowledge(rig, 2, AcknowledgeType.ACCEPT);
      assertEquals("no failed records\n", rig.ok("group", "dead-letters", "g"));

      configure(rig);
      reject(rig, 3);
      assertFails(
          1,
          "(3 records waiting): topic 'dlq.jobs' does not exist",
          rig.run("group", "dead-letters", "g"));
      assertTrue(rig.ok("lag").contains("jobs-0 has 3 records waiting for the dead-letter topic"));
      rig.broker().kill();
      rig.startAgain();
      createDeadLetterTopic(rig);
      await(() ->
          rig.run("group", "dead-letters", "g", "--output", "json")
              .out()
              .contains("\"sourceOffset\":4"));

      assertFails(2, "--yes", rig.run("group", "redrive", "g"));
      assertFails(2, "PARTITION:OFFSET", rig.run("group", "redrive", "g", "--letter", "1"));
      assertEquals(
          "would send 3 dead letters back to group g\n",
          rig.ok("group", "redrive", "g", "--dry-run"));
      assertFails(
          1, "shows a letter", rig.run("group", "redrive", "g", "--letter", "jobs:0:4", "--yes"));
      rig.ok("group", "redrive", "g", "--letter", "0:1", "--yes");
      assertFails(
          1, "sent back before", rig.run("group", "redrive", "g", "--letter", "0:1", "--yes"));
      assertTrue(
          rig.broker()
              .output()
              .contains(
                  "1 dead letter in offsets 1 to 1 of dlq.jobs-0 back to group 'g', by anonymous at 127.0.0.1"));
      rig.ok("topic", "delete-records", "jobs", "0", "--before", "3", "--yes");
      assertFails(1, "cannot send back 1 dead letter", rig.run("group", "redrive", "g", "--yes"));
      assertEquals(
          "sent 1 dead letter back to group g (1 appended for all groups)\n",
          rig.ok("group", "redrive", "g", "--append-missing", "--yes"));
    }
  }

  @Test
  void finishedJobsAreDeletedUpToAFailedOneAfterAKill() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      queue(rig).prepare();
      rig.broker().kill();
      rig.startAgain();
      queue(rig).verify();
    }
  }

  private static CleanedQueue queue(CommandLineRig rig) {
    return new CleanedQueue(
        "127.0.0.1:" + rig.broker().port(), "127.0.0.1:" + rig.broker().httpPort());
  }

  @Test
  void consoleSendsLettersBackAndFitsAPhone() throws Exception {
    try (var rig = start();
        var browser = new Browser(dir, rig.broker().httpPort())) {
      reject(rig, 1);
      configure(rig);
      reject(rig, 3);
      browser
          .open("/ui/groups/lag?group=g")
          .sees("3 failed jobs waiting for the dead-letter topic", "does not exist");
      browser.pressIn("jobs:0:0", "Send back").seesIn("dialog", "--letter jobs:0:0");
      browser.press("Send back").sees("Sent 1 job back.");
      createDeadLetterTopic(rig);
      browser.await("three letters", () -> browser.count("#jobs td .button") == 3);
      browser.pressIn("jobs:0:2", "Send back").seesIn("dialog", "--letter 0:1");
      browser.press("Send back").sees("Sent 1 job back.");
      browser.press("Send all failed back").seesIn("dialog", "Send 2 failed jobs back");
      browser.press("Send back").sees("Sent 2 jobs back.");

      rig.ok("topic", "create", "shop-orders");
      rig.produce("shop-orders", 0, 1200);
      rig.ok("group", "reset", "billing", "--topic", "shop-orders", "--to-offset", "7", "--yes");
      for (String group : List.of("billing", "g")) {
        browser
            .open("/ui/groups/partitions?group=" + group)
            .sees("Committed")
            .emulatePhone("group-" + group);
        assertEquals(true, browser.script(ROW_IS_READABLE), group);
      }
      browser.assertNoErrors();
    }
  }

  private CommandLineRig start() throws Exception {
    var rig = new CommandLineRig(dir);
    rig.ok("topic", "create", "jobs");
    return rig;
  }

  static void configure(CommandLineRig rig) throws Exception {
    rig.ok(
        "group",
        "alter",
        "g",
        "--config",
        "errors.deadletterqueue.topic.name=dlq.jobs",
        "--config",
        "errors.deadletterqueue.copy.record.enable=true");
  }

  static void createDeadLetterTopic(CommandLineRig rig) throws Exception {
    rig.ok("topic", "create", "dlq.jobs", "--config", "errors.deadletterqueue.group.enable=true");
  }

  private static void reject(CommandLineRig rig, int count) throws Exception {
    rig.produce("jobs", 0, count);
    acknowledge(rig, count, AcknowledgeType.REJECT);
  }

  private static void acknowledge(CommandLineRig rig, int count, AcknowledgeType result) {
    try (var worker =
        ShareWorker.open(
            rig.broker().port(), "g", Map.of("share.acknowledgement.mode", "explicit"))) {
      var records = worker.poll(Duration.ofSeconds(60));
      assertEquals(count, records.count());
      records.forEach(record -> worker.acknowledge(record, result));
      worker.commitSync();
    }
  }

  private static void assertFails(int code, String text, Launcher.Result result) {
    assertEquals(code, result.exitCode(), result::err);
    assertTrue(result.err().contains(text), result::err);
  }
}
