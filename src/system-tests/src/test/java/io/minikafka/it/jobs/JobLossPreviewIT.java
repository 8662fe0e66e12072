package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.console.Visitor;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every preview of a deletion of records names the queues that would lose jobs. */
class JobLossPreviewIT {
  private static final Pattern WARNING =
      Pattern.compile("(?i)this can delete (\\w+ jobs of queues? '\\w+'(, '\\w+')*)");
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir static Path dir;
  private static BrokerProcess broker;

  @BeforeAll
  static void start() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void deletedRecordsNameOnlyTheJobsAmongThem() throws Exception {
    createQueue("mails");
    String delete = "topic delete-records mails 0 --before ";
    assertEquals(List.of(), warnings(delete + "1 --dry-run"));
    assertEquals(List.of("failed jobs of queue 'mails'"), warnings(delete + "3 --dry-run"));
    assertEquals(both("mails"), warnings(delete + "4 --dry-run --output json"));
    assertEquals(both("mails"), warnings(delete + "4"), "a script's refusal names them too");

    ok(delete + "2 --yes");
    assertEquals(List.of(), warnings(delete + "3 --dry-run"));
  }

  @Test
  void everyCommandNamesThem() throws Exception {
    createQueue("bills");
    Path lowered = dir.resolve("lowered.yaml");
    Files.writeString(lowered, "topics: [{name: bills, config: {retention.bytes: 1}}]");
    for (String command :
        List.of(
            "topic delete bills",
            "topic delete bills --dry-run",
            "topic alter bills --config retention.bytes=1",
            "topic alter bills --config retention.bytes=1 --dry-run",
            "topic alter bills --config cleanup.policy=compact --dry-run",
            "apply --dry-run -f " + lowered)) {
      assertEquals(both("bills"), warnings(command), command);
    }
    assertEquals(List.of(), warnings("topic alter bills --config retention.ms=1d --dry-run"));
  }

  @Test
  void everyDialogNamesThem() throws Exception {
    createQueue("orders");
    String topic = "/ui/topics/orders/";
    try (var visitor = new Visitor(HttpClient.newBuilder(), origin())) {
      for (HttpResponse<String> dialog :
          List.of(
              visitor.get(topic + "delete"),
              visitor.post(topic + "delete-records", "before", "4"),
              visitor.post(topic + "configure?key=retention.bytes", "value", "1"))) {
        assertEquals(both("orders"), warningsIn(dialog.body().replace("&#39;", "'")), dialog::body);
      }
    }
  }

  @Test
  void topicWithoutOpenJobsHasNoWarning() throws Exception {
    send("events", 2);
    ok("group reset reader --topic events --to-earliest --yes");
    assertEquals(List.of(), warnings("topic delete events --dry-run"));

    send("done", 1);
    settle("done", "accept");
    assertEquals(List.of(), warnings("topic delete done --dry-run"));
  }

  @Test
  void deadLetterIsTheFailedJob() throws Exception {
    ok("topic create dlq.faxes --config errors.deadletterqueue.group.enable=true");
    ok("group alter faxes --config errors.deadletterqueue.topic.name=dlq.faxes");
    send("faxes", 1);
    settle("faxes", "reject");
    Poll.await(() -> !warnings("topic delete dlq.faxes --dry-run").isEmpty());
    assertEquals(List.of("failed jobs of queue 'faxes'"), warnings("topic delete dlq.faxes"));
    assertEquals(List.of(), warnings("topic delete faxes --dry-run"));
  }

  @Test
  void repairNamesTheJobsThatItDiscards() throws Exception {
    createQueue("scans");
    corrupt("scans-job-1");
    assertEquals(1, run("log verify scans").exitCode());
    assertEquals(
        List.of("failed jobs of queue 'scans'"), warnings("log repair scans 0 --skip 1 --dry-run"));
    assertEquals(both("scans"), warnings("log repair scans 0 --cut 1 --dry-run"));
    try (var visitor = new Visitor(HttpClient.newBuilder(), origin())) {
      String dialog =
          visitor
              .post("/ui/verify/repair?topic=scans&partition=0&offset=1", "method", "cut")
              .body();
      assertEquals(both("scans"), warningsIn(dialog.replace("&#39;", "'")), dialog);
    }
    ok("log repair scans 0 --cut 1 --yes");
  }

  @Test
  void endOfARetentionHoldNamesThem() throws Exception {
    BrokerProcess shared = broker;
    Path data = dir.resolve("held");
    try (var first = BrokerProcess.start(data)) {
      broker = first;
      createQueue("videos");
      first.terminate();
      try (var held = BrokerProcess.start(data, "-Dminikafka.log.retention-ms=1s")) {
        broker = held;
        Poll.await(() -> warnings("broker resume-retention --dry-run").equals(both("videos")));
      }
    } finally {
      broker = shared;
    }
  }

  @Test
  void doctorDoesNotAdviseARetentionThatDeletesJobs() throws Exception {
    BrokerProcess shared = broker;
    Path data = dir.resolve("full");
    try (var first = BrokerProcess.start(data)) {
      broker = first;
      createQueue("photos");
      first.terminate();
      long reserve = Files.getFileStore(data).getTotalSpace();
      try (var full =
          BrokerProcess.start(data, "-Dminikafka.storage.reserved-disk-bytes=" + reserve)) {
        broker = full;
        String report = run("doctor").out().replaceAll("\\s+", " ");
        assertTrue(report.contains("can delete unfinished jobs of queue 'photos'"), report);
        assertFalse(report.contains("Shorten retention"), report);
      }
    } finally {
      broker = shared;
    }
  }

  /** The topic and its group have this name. Offsets 0 and 2 succeed, 1 fails, and 3 waits. */
  private static void createQueue(String name) throws Exception {
    send(name, 4);
    for (String action : List.of("accept", "reject", "accept")) {
      settle(name, action);
    }
  }

  private static List<String> both(String queue) {
    return List.of(
        "unfinished jobs of queue '%s'".formatted(queue),
        "failed jobs of queue '%s'".formatted(queue));
  }

  private static void send(String topic, int jobs) throws Exception {
    ok("topic create " + topic);
    for (int i = 0; i < jobs; i++) {
      var sent = post("topics/%s/records".formatted(topic), topic + "-job-" + i);
      assertEquals(200, sent.statusCode(), sent::body);
    }
  }

  private static void settle(String queue, String action) throws Exception {
    var job = post("groups/%1$s/topics/%1$s/next?wait=30s".formatted(queue), "");
    String receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
    assertEquals(204, post("receipts/%s/%s".formatted(receipt, action), "").statusCode());
  }

  private static void corrupt(String value) throws IOException {
    try (var files = Files.walk(dir.resolve("data"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".log")).toList()) {
        int position = Files.readString(file, ISO_8859_1).indexOf(value);
        if (position >= 0) {
          try (var segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(position);
            segment.write('!');
          }
        }
      }
    }
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(origin() + "/v1/" + path));
    return HTTP.send(request.POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
  }

  private static String origin() {
    return "http://127.0.0.1:" + broker.httpPort();
  }

  private static List<String> warnings(String line) throws IOException {
    Launcher.Result result = run(line);
    boolean isPreview = result.exitCode() == 0 || result.exitCode() == 3;
    assertTrue(isPreview || result.err().contains("--yes"), result::err);
    return warningsIn(result.out() + result.err());
  }

  private static List<String> warningsIn(String text) {
    return WARNING.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static void ok(String line) throws IOException {
    Launcher.Result result = run(line);
    assertEquals(0, result.exitCode(), result::err);
  }

  private static Launcher.Result run(String line) throws IOException {
    return WarmCommands.run((line + " --admin=127.0.0.1:" + broker.httpPort()).split(" "));
  }
}
