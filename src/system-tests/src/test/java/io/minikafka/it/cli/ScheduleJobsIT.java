package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.suite.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A support user answers questions about jobs with one command each, on a secured broker. */
@Timeout(300)
class ScheduleJobsIT {
  private static final int ORDERS = 1_500;

  @TempDir Path dir;
  private SecuredBroker broker;

  @Test
  void supportSeesCancelsAndRunsJobs() throws Exception {
    try (var started = new SecuredBroker(dir)) {
      broker = started;
      ok("admin", "topic create jobs");
      ok("admin", "topic create later --config schedule.target.topic=jobs");
      broker.createUser("support");
      addReminders();

      checkRights();
      answerQuestions();
      cancelOneCustomer();
      pauseAndResume();
    }
  }

  /** Each order is due a second before the previous one. The odd ones belong to customer 1. */
  private void addReminders() {
    long dueMs = System.currentTimeMillis() + Duration.ofDays(30).toMillis();
    for (int first = 0; first < ORDERS; first += 100) {
      var request = LogServiceAppendRequest.newBuilder().setTopic("later").setPartition(0);
      for (int order = first; order < first + 100; order++) {
        String note = order == 0 ? "n".repeat(40_000) : "";
        request
            .addRecordsBuilder()
            .setKey(ByteString.copyFromUtf8("order-" + order))
            .setValue(
                ByteString.copyFromUtf8(
                    "{\"customer\":%d,\"note\":\"%s\"}".formatted(order % 2, note)))
            .setTimestamp(Timestamps.fromMillis(dueMs - 1000L * order));
      }
      LogServiceGrpc.newBlockingStub(broker.as("admin")).append(request.build());
    }
  }

  private void checkRights() throws Exception {
    assertEquals("", ok("support", "schedule list"));
    assertFails("READ topic 'later'", "schedule jobs later");
    ok("admin", "acl create support --operation read --operation write --topic later");
    assertContains("later", ok("support", "schedule list"));
    assertFails("the target of schedule 'later'", "schedule cancel later order-17");
    assertFails("the target of schedule 'later'", "schedule run later order-17");
    assertFails("ALTER_CONFIGS", "schedule pause later");
    ok("admin", "acl create support --operation write --topic jobs");
  }

  private void answerQuestions() throws Exception {
    Launcher.Result first = broker.run("support", "schedule jobs later --max 2");
    assertEquals(List.of("KEY", "order-1499", "order-1498"), column(1, first.out()));
    assertContains("raise --max", first.err());
    assertContains(
        "n".repeat(40_000), ok("support", "schedule jobs later --key order-0 --output json"));
    assertEquals("", ok("support", "schedule jobs later --until +1d"));

    assertContains("would cancel", ok("support", "schedule cancel later order-17 --dry-run"));
    assertContains("order-17 waits", ok("support", "schedule jobs later order-17"));
    assertContains("cancelled order-17", ok("support", "schedule cancel later order-17"));
    assertContains("and not delivered", ok("support", "schedule jobs later order-17"));
    ok("support", "schedule cancel later order-17");
    assertFails("cannot run 1 job", "schedule run later order-17");

    ok("support", "schedule run later order-18");
    awaitDelivered("order-18");
    assertFails("cannot cancel 2 jobs", "schedule cancel later order-18 order-typo");
    assertFails("give the keys", "schedule cancel later --yes");
    assertFails("not both", "schedule cancel later order-1 --exact");

    // As in a search, this would also select order-10 to order-1499.
    assertFails("add --exact", "schedule cancel later --key order-1 --yes");
    assertFails("add --exact", "schedule run later --key order-1 --yes");
    String preview = "schedule cancel later --dry-run --key ";
    assertContains("would cancel 1 job", ok("support", preview + "order-1 --exact"));
    assertContains("would cancel 10 jobs", ok("support", preview + "^order-2.$ --regex"));
  }

  private void cancelOneCustomer() throws Exception {
    String cancel = "schedule cancel later --filter value.customer==1";
    assertFails("add --yes", cancel);
    assertContains("would cancel 749 jobs", ok("support", cancel + " --dry-run"));
    assertContains("\"changedCount\":749", ok("support", cancel + " --yes --output json"));
    assertContains("no waiting job matches", ok("support", cancel));
    assertEquals(749, ok("support", "schedule jobs later --max 0 --output json").lines().count());
  }

  private void pauseAndResume() throws Exception {
    String file = Files.writeString(dir.resolve("all.yaml"), ok("admin", "export")).toString();
    assertContains("paused later", ok("admin", "schedule pause later"));
    assertEquals(Files.readString(Path.of(file)), ok("admin", "export"));
    ok("admin", "apply -f " + file);
    broker.killAndRestart();

    assertContains("is paused", broker.run("support", "schedule run later order-20").err());
    assertContains("\"cause\":\"paused\"", ok("support", "schedule list --output json"));
    assertFalse(isDelivered("order-20"));
    assertContains("resumed later", ok("admin", "schedule resume later"));
    awaitDelivered("order-20");
  }

  private void awaitDelivered(String key) throws Exception {
    Poll.await(() -> isDelivered(key));
    assertContains(key, ok("admin", "search jobs --output json"));
  }

  private boolean isDelivered(String key) throws Exception {
    return ok("support", "schedule jobs later %s --output json".formatted(key))
        .contains("\"state\":\"delivered\"");
  }

  private static List<String> column(int index, String table) {
    return table.lines().map(line -> line.split("  +", -1)[index]).toList();
  }

  private String ok(String user, String line) throws Exception {
    Launcher.Result result = broker.run(user, line);
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private void assertFails(String error, String line) throws Exception {
    Launcher.Result result = broker.run("support", line);
    assertTrue(result.exitCode() > 0, result::out);
    assertContains(error, result.err());
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
