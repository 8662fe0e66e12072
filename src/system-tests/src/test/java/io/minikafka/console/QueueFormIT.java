package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console creates a queue with one box, and deletes its schedule with it. */
@Timeout(180)
class QueueFormIT {
  @TempDir Path dir;

  @Test
  void aQueueIsCreatedAndDeletedAsAWhole() throws Exception {
    try (var rig = new CommandLineRig(dir);
        var browser = new Browser(dir, rig.broker().httpPort())) {
      rig.ok("topic", "create", "plain");
      browser.open("/ui/topics").press("Create topic").seesIn("dialog", "Job queue");
      browser.fill("name", "plain").toggle("queue").press("Create topic");
      browser.seesIn("dialog", "is not a queue", "minikafka topic alter plain");
      browser.screenshot("queue-form");

      browser.fill("name", "mails").fill("settings", "Retention.finished.ms=1d");
      browser.press("Create topic");
      browser.seesIn("#notice", "Created queue mails", "the group mails", "mails.later");
      assertTrue(rig.ok("export").contains("retention.finished.ms: 1d"));
      assertEquals(200, rig.broker().status("/v1/groups/mails"));

      browser.press("Delete topic").seesIn("dialog", "Its schedule mails.later is deleted too");
      assertFalse(browser.text("dialog").contains("does not exist"));

      rig.ok("topic", "delete", "mails", "--yes");
      rig.ok("topic", "create", "mails", "--queue");
      browser.press("Delete topic").seesIn("dialog", "Review again");
      assertTrue(rig.ok("topic", "list").contains("mails.later"), "the new queue's schedule");

      browser.press("Review again").seesIn("dialog", "mails.later is deleted too");
      browser.press("Delete topic").seesIn("#notice", "mails and its schedule mails.later");
      assertFalse(rig.ok("topic", "list").contains("mails"));
      browser.assertNoErrorsExceptFailedRequests();
    }
  }
}
