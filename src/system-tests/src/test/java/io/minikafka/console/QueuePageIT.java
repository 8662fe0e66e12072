package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.it.jobs.BatchWorker;
import io.minikafka.suite.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The console shows a queue's jobs and not its offsets, and can stop them. */
@Timeout(180)
class QueuePageIT extends SecuredConsole {
  private static final String ROWS = "#jobs tbody";
  private static final String ERROR = "<b>mailbox</b> is full";

  @AutoClose
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterEach
  void noScriptFailed() {
    browser.assertNoErrors();
  }

  @Test
  void everyListOfGroupsHasTheFourCounts() throws Exception {
    createQueue("mails", 19);
    settle("mails", 3, "accept");
    settle("mails", 3, "release");
    settle("mails", 4, "reject");
    take("mails");
    take("mails");
    commit("archive", "mails");

    for (String page : List.of("", "groups", "topics/mails/groups")) {
      browser.open("/ui/" + page).sees("Retrying", "mails active 7 2 3 4");
      browser.screenshotWithPhone("queues-" + page.replace('/', '-'));
    }
    browser.open("/ui/").seesIn("#attention", "Queue mails has 4 failed jobs");
    browser.open("/ui/groups").press("mails");
    seesOnAPhone("counts", "#tiles", "Waiting 7 Running 2 Retrying 3 Failed 4");
    assertEquals(16, browser.count(ROWS + " tr"));
    browser.press("3").await("the retries", () -> browser.count(ROWS + " tr") == 3);
    browser.press("Partitions").seesIn("#partitions-table", "Running Retrying");
    browser.screenshotWithPhone("queue-partitions");
    assertFalse(browser.text("main").contains("unread offsets"));
  }

  @Test
  void aKeyLeadsToTheWorkersErrorAsText() throws Exception {
    createQueue("orders", 3, "share.delivery.count.limit", "2", "share.retry.backoff.ms", "0");
    settle("orders", 1, "accept");
    settle("orders", 2, "release");

    open("orders").fill("key", "job-1" + Keys.ENTER);
    browser.await("one job", () -> browser.count(ROWS + " tr") == 1);
    seesOnAPhone("key", ROWS, "job-1", "failed", "out of attempts: " + ERROR);
    browser.press("job-1").sees("State failed Attempt 2 Since 2", ERROR);
    browser.screenshotWithPhone("queue-job");
    browser.press("Send back").seesIn("dialog", "Send this job back to orders?");
    browser.screenshotWithPhone("queue-send-back");
    browser.press("Send back").sees("Sent 1 job back.", "Failed 0");

    browser.fill("key", "job-0" + Keys.ENTER).seesIn(ROWS, "job-0", "finished");
    browser.fill("key", "job-9" + Keys.ENTER).sees("No job with this key");
  }

  @Test
  void aRecordAfterAnUnfinishedJobIsFinished() throws Exception {
    createQueue("gaps", 2);
    settle("gaps", 1, "release");
    settle("gaps", 1, "accept");

    String job = "/ui/topics/gaps/records/detail?group=gaps&partition=0&offset=";
    browser.open(job + 1).sees("State finished");
    browser.open(job + 0).sees("State retrying", "Next attempt 2");
  }

  @Test
  void fiveHttpWorkersAreFiveRunningJobs() throws Exception {
    createQueue("videos", 6);
    for (int i = 0; i < 5; i++) {
      take("videos");
    }

    open("videos").seesIn("#tiles", "Running 5").press("5");
    browser.await("five jobs", () -> browser.count(ROWS + " tr") == 5);
    seesOnAPhone("running", ROWS, "job-4", "running");
    assertTrue(browser.text(ROWS + " [data-label=For]").matches("\\d+s"));
    browser.press("job-4").sees("State running Attempt 1 Since 2", "Locked until 2");
    open("videos").press("Members").sees("Running 5", "share one member");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyFailedJobHasARowOnSomePage(boolean hasDeadLetterTopic) throws Exception {
    String queue = "failing-" + hasDeadLetterTopic;
    createTopic("dlq." + queue, "errors.deadletterqueue.group.enable", "true");
    createQueue(queue, 100);
    addJobs(queue, 100, 104);
    if (hasDeadLetterTopic) {
      configure(queue, "errors.deadletterqueue.topic.name", "dlq." + queue);
    }
    settle(queue, 103, "reject");

    open(queue).seesIn("#tiles", "Failed 103").press("103").seesIn(ROWS, "job-102");
    Set<String> keys = new HashSet<>(keys());
    browser.press("Next").seesIn(ROWS, "job-52");
    keys.addAll(keys());
    browser.press("Next").seesIn(ROWS, "job-0");
    keys.addAll(keys());
    assertEquals(103, keys.size());
    browser.pressIn("job-1", "Send back").seesIn("dialog", "this job").press("Send back");
    browser.sees("Sent 1 job back.", "Failed 102");

    browser.press("Send all failed back").seesIn("dialog", "Send 102 failed jobs back");
    browser.press("Send back").sees("Sent 102 jobs back.", "Waiting 104", "Failed 0");
  }

  @Test
  void aDeadLetterWhoseOriginalIsGoneCanBeSentBackAlone() throws Exception {
    createTopic("dlq.gone", "errors.deadletterqueue.group.enable", "true");
    createQueue("gone", 1, "errors.deadletterqueue.topic.name", "dlq.gone");
    configure("gone", "errors.deadletterqueue.copy.record.enable", "true");
    settle("gone", 1, "reject");
    open("gone").seesIn(ROWS, "Send back");
    var delete = TopicServiceDeleteRecordsRequest.newBuilder().setName("gone");
    delete.addTargetsBuilder().setBeforeOffset(1);
    var _ = TopicServiceGrpc.newBlockingStub(admin).deleteRecords(delete.build());

    open("gone").pressIn("gone:0:0", "Send back").toggle("append").press("Send back");
    browser.sees("Sent 1 job back.", "Waiting 1", "Failed 0");
  }

  @Test
  void aWrongNewsletterIsPausedAndPurgedWhileAWorkerRuns() throws Exception {
    createQueue("news", 10);
    settle("news", 1, "release");
    String running = take("news");

    open("news").press("Pause").seesIn("dialog", "Pause news?").press("Pause");
    seesOnAPhone("paused", "main", "Paused news.", "has been paused since 2");
    assertEquals(204, post("/v1/groups/news/topics/news/next?wait=0s", "").statusCode());
    browser.press("Purge").seesIn("dialog", "Purge 9 jobs of news?", "1 running job can finish");
    browser.screenshotWithPhone("queue-purge");
    addJobs("news", 10, 12);
    browser.press("Purge").sees("Purged 9 jobs.", "Waiting 2 Running 1 Retrying 0");
    assertEquals(204, post(running + "/accept", "").statusCode());

    browser.press("Resume").seesIn("dialog", "Waiting 2").press("Resume").sees("Resumed news.");
    assertEquals("job-10", post("/v1/groups/news/topics/news/next", "").body());
  }

  @Test
  void dismissingKeepsTheJobsThatFailAfterItsPreview() throws Exception {
    createQueue("spam", 4);
    settle("spam", 2, "reject");
    // Adjacent failures can share a range, which a dismissal keeps whole if its newest is too new.
    settle("spam", 1, "accept");

    open("spam").press("Dismiss all failed").seesIn("dialog", "Dismiss 2 failed jobs of spam?");
    settle("spam", 1, "reject");
    browser.press("Dismiss").sees("Dismissed 2 failed jobs.", "Failed 1").seesIn(ROWS, "job-3");
  }

  @Test
  void deletingAQueueSaysWhatHappensToItsJobs() throws Exception {
    createQueue("idle", 4, "share.heartbeat.interval.ms", "100", "share.session.timeout.ms", "1s");
    settle("idle", 1, "reject");

    open("idle").press("Delete group").seesIn("dialog", "3 waiting", "1 failed job");
    browser.screenshotWithPhone("queue-delete");
    assertFalse(browser.text("dialog").contains("committed offset"));
  }

  private static Browser open(String queue) {
    return browser.open("/ui/groups/lag?group=" + queue);
  }

  @Test
  @Slow
  void longRedriveWaitsForTheWorkersAndSendsAllJobsBack() throws Exception {
    createQueue("hooks", 100);
    for (int from = 100; from < 12_000; from += 100) {
      addJobs("hooks", from, from + 100);
    }
    BatchWorker.Http broker = (path, body) -> post(path, body).body();
    BatchWorker.run(broker, "hooks", 12_000, offset -> offset % 2 == 0 ? "reject" : "accept");

    open("hooks").press("Send all failed back").seesIn("dialog", "Send 6,000 failed jobs back");
    browser.press("Send back").seesIn("dialog", "Waiting for the workers to catch up.");
    BatchWorker.run(broker, "hooks", 6_000, _ -> "accept");
    browser.seesIn("dialog .good", "Sent 6,000 jobs back.");
  }

  private static void seesOnAPhone(String name, String selector, String... texts) throws Exception {
    browser.seesIn(selector, texts).screenshotWithPhone("queue-" + name);
    browser.emulatePhone("queue-" + name);
    try {
      browser.seesIn(selector, texts);
      String fits =
          "return [document.body, ...document.querySelectorAll('.scroll')].every(e => e.scrollWidth <= e.clientWidth)";
      browser.await("a page that fits", () -> (Boolean) browser.script(fits));
    } finally {
      browser.endPhone();
    }
  }

  @SuppressWarnings("unchecked")
  private static List<String> keys() {
    return (List<String>)
        browser.script(
            "return [...document.querySelectorAll('[data-label=Job]')].map(e => e.innerText)");
  }

  /** Its topic has the same name. Locks and retries last an hour, unless the configs differ. */
  private static void createQueue(String name, int jobs, String... configs) {
    createTopic(name);
    addJobs(name, 0, jobs);
    configure(name, "share.record.lock.duration.ms", "1h", "share.retry.backoff.ms", "1h");
    if (configs.length > 0) {
      configure(name, configs);
    }
  }

  private static void configure(String queue, String... configs) {
    var update = GroupServiceUpdateConfigRequest.newBuilder().setGroup(queue);
    for (int i = 0; i < configs.length; i += 2) {
      update.putSet(configs[i], configs[i + 1]);
    }
    var _ = GroupServiceGrpc.newBlockingStub(admin).updateConfig(update.build());
  }

  private static void addJobs(String topic, int from, int to) {
    var append = LogServiceAppendRequest.newBuilder().setTopic(topic).setPartition(0);
    for (int i = from; i < to; i++) {
      var name = ByteString.copyFromUtf8("job-" + i);
      append.addRecordsBuilder().setKey(name).setValue(name);
    }
    var _ = LogServiceGrpc.newBlockingStub(admin).append(append.build());
  }

  /** Returns the path of the job's receipt. */
  private String take(String queue) throws Exception {
    var job = post("/v1/groups/%1$s/topics/%1$s/next?wait=20s".formatted(queue), "");
    assertEquals(200, job.statusCode(), job::body);
    return "/v1/receipts/" + job.headers().firstValue("Minikafka-Receipt").orElseThrow();
  }

  private void settle(String queue, int jobs, String outcome) throws Exception {
    for (int i = 0; i < jobs; i++) {
      var response = post(take(queue) + "/" + outcome, outcome.equals("accept") ? "" : ERROR);
      assertEquals(204, response.statusCode(), response::body);
    }
  }

  private HttpResponse<String> post(String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + broker.httpPort() + path))
            .header(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("admin:p".getBytes(UTF_8)))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
