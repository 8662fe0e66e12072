package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In 256 MiB, a mistake does not repeat a topic's history, and an intended group can still run it.
 */
class SafeStartIT {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir static Path dir;
  private static BrokerProcess broker;

  @BeforeAll
  static void start() throws Exception {
    broker =
        BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"), dir.resolve("data"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void mistypedHttpWorkerIsRefusedUntilItsStartIsChosen() throws Exception {
    send("mails", "a", "b");
    assertEquals(List.of("a", "b"), work("mailers", "mails"));
    send("mails", "c");

    String error = refused("mailres", "mails");
    assertTrue(error.contains("minikafka group reset mailres --topic mails --to-latest"), error);
    assertFalse(ok("group list").contains("mailres"), "the refused worker must not join");
    assertEquals(List.of("c"), work("mailers", "mails"));

    ok("group reset mailres --topic mails --to-latest --yes");
    ok("group reset archivers --topic mails --to-earliest --yes");
    send("mails", "d");
    assertEquals(List.of("d"), work("mailres", "mails"));
    assertEquals(List.of("a", "b", "c", "d"), work("archivers", "mails"));
  }

  @Test
  void commandInTheRefusalWorksWhileTheGroupRunsAnotherTopic() throws Exception {
    send("calls", "a");
    send("faxes", "old");
    assertEquals(List.of("a"), work("office", "calls"));
    assertEquals(List.of("old"), work("printers", "faxes"));
    send("calls", "running");
    var running = next("office", "calls").headers().firstValue("Minikafka-Receipt").orElseThrow();

    runCommandIn(refused("office", "faxes"));
    send("faxes", "new");
    assertEquals(List.of("new"), work("office", "faxes"));
    assertEquals(204, post("receipts/%s/accept".formatted(running), "").statusCode());
  }

  @Test
  void commandInTheRefusalContinuesADeletedGroupWithItsBacklog() throws Exception {
    ok("topic create letters --partitions 2");
    List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g");
    for (String key : keys) {
      post("topics/letters/records?key=" + key, "finished");
    }
    Path file = dir.resolve("clerks.yaml");
    Files.writeString(file, "groups: [{name: clerks, topics: letters, start: latest}]");
    ok("apply -f " + file);
    for (String key : keys) {
      post("topics/letters/records?key=" + key, key);
    }
    ok("group delete clerks --yes");

    String error = refused("clerks", "letters");
    assertTrue(error.matches("(?s).*deleted at 0:[1-6], 1:[1-6] .*"), error);
    runCommandIn(error);
    assertEquals(keys, work("clerks", "letters").stream().sorted().toList());
  }

  @Test
  void firstQueueRunsTheJobsThatAReaderHasSeen() throws Exception {
    for (String topic : List.of("notes", "memos")) {
      send(topic, "a", "b");
      ok("group reset peek --topic %s --to-latest --yes".formatted(topic));
    }
    assertEquals(List.of("a", "b"), consumeUpTo("b", "typists", "notes"));
    runCommandIn(refused("filers", "memos"));
    assertEquals(List.of("a", "b"), work("filers", "memos"));
  }

  @Test
  void mistypedKafkaWorkerStartsAtTheUnfinishedJobs() throws Exception {
    send("videos", "a", "b");
    assertEquals(List.of("a", "b"), consumeUpTo("b", "encoders", "videos"));
    send("videos", "c");
    assertEquals(List.of("c"), consumeUpTo("c", "encodres", "videos"));
    Poll.await(
        () -> broker.output().contains("'encodres' starts in topic 'videos' after 2 records"));
  }

  @Test
  void deletedGroupRepeatsNothingEvenAfterACrash() throws Exception {
    send("bills", "a", "b");
    assertEquals(List.of("a", "b"), consumeUpTo("b", "billing", "bills"));
    send("bills", "c");
    String preview = ok("group delete billing --dry-run");
    ok("group delete billing --yes");
    broker.kill();
    broker = broker.restart(dir.resolve("data"));

    assertTrue(refused("billing", "bills").contains("were deleted at 0:2"));
    assertTrue(preview.contains("HTTP workers get 409"), preview);
    ok("topic delete bills --yes");
    send("bills", "new");
    assertEquals(List.of("new"), work("billing", "bills"));
  }

  @Test
  void deletedKafkaGroupContinuesWithItsBacklog() throws Exception {
    send("orders", "a", "b");
    assertEquals(List.of("a", "b"), consumeUpTo("b", "shipping", "orders"));
    send("orders", "c");
    ok("group reset analytics --topic orders --to-latest --yes");
    ok("group delete shipping --yes");
    send("orders", "d");
    assertEquals(List.of("c", "d"), consumeUpTo("d", "shipping", "orders"));
  }

  @Test
  void configuredStartRepeatsTheHistoryAndTheDeletionSaysSo() throws Exception {
    send("logs", "a");
    assertEquals(List.of("a"), work("first", "logs"));
    ok("group alter second --config share.auto.offset.reset=earliest");
    assertEquals(List.of("a"), consumeUpTo("a", "second", "logs"));
    assertTrue(ok("group delete second --dry-run").contains("runs every job again"));
    ok("group delete second --yes");
    assertEquals(List.of("a"), work("second", "logs"));
  }

  @Test
  void declaredQueuesGetEveryJobAndAreNeitherMovedNorRerun() throws Exception {
    String file =
        """
        topics: [{name: pics}]
        groups:
          - {name: resize, topics: [pics]}
          - {name: scan, topics: pics, start: %s}
        """;
    assertEquals(3, apply(file.formatted("latest"), "--dry-run").exitCode());
    assertEquals(
        """
        created topic pics: 1 partition
        created queue resize: runs all jobs of topic pics
        created queue scan: runs all jobs of topic pics
        3 changes made
        """,
        apply(file.formatted("latest")).out());
    post("topics/pics/records", "a");
    assertEquals(List.of("a"), work("resize", "pics"));
    assertEquals("no changes needed\n", apply(file.formatted("latest")).out());
    assertEquals(List.of("a"), consumeUpTo("a", "scan", "pics"));
    assertEquals("no changes needed\n", apply(file.formatted("earliest")).out());
    assertEquals(List.of(), work("resize", "pics"));

    String exported = ok("export");
    assertTrue(exported.contains("  - name: scan\n    topics: [pics]\n"), exported);
    assertEquals(0, apply(exported, "--dry-run").exitCode());

    ok("group delete scan --yes");
    Launcher.Result again = apply(file.formatted("earliest"));
    assertEquals("no changes needed\n", again.out());
    assertTrue(again.err().contains("minikafka group reset scan --topic pics"), again::err);
    refused("scan", "pics");

    assertEquals(0, apply("groups: []", "--prune").exitCode());
    post("topics/pics/records", "b");
    assertEquals(List.of("b"), work("resize", "pics"));
  }

  @Test
  void queueInAUsedTopicNeedsAStart() throws Exception {
    send("texts", "a");
    assertEquals(List.of("a"), work("senders", "texts"));
    fails("groups: [{name: all, topics: [texts]}]", "give the start of group 'all'");
    fails("groups: [{name: all, topics: [missing]}]", "missing");
    fails("groups: [{name: all, start: earliest}]", "needs the key 'topics'");
    fails("groups: [{name: all, topics: [texts], start: now}]", "must be earliest or latest");
    fails(
        "{topics: [], groups: [{name: senders, topics: [texts]}]}",
        "'texts' would be pruned",
        "--prune",
        "--allow-data-loss");

    String both =
        "groups: [{name: all, topics: texts, start: earliest}, {name: new, topics: texts, start: latest}]";
    assertEquals(0, apply(both).exitCode());
    post("topics/texts/records", "b");
    assertEquals(List.of("a", "b"), work("all", "texts"));
    assertEquals(List.of("b"), work("new", "texts"));
  }

  private static void send(String topic, String... jobs) throws Exception {
    ok("topic create --if-not-exists " + topic);
    for (String job : jobs) {
      assertEquals(200, post("topics/%s/records".formatted(topic), job).statusCode());
    }
  }

  /** Accepts every available job over HTTP. */
  private static List<String> work(String group, String topic) throws Exception {
    List<String> done = new ArrayList<>();
    for (var job = next(group, topic); job.statusCode() != 204; job = next(group, topic)) {
      assertEquals(200, job.statusCode(), job.body());
      done.add(job.body());
      String receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
      assertEquals(204, post("receipts/%s/accept".formatted(receipt), "").statusCode());
    }
    return done;
  }

  private static String refused(String group, String topic) throws Exception {
    HttpResponse<String> response = next(group, topic);
    assertEquals(409, response.statusCode(), response::body);
    return response.body();
  }

  private static void runCommandIn(String error) throws IOException {
    Matcher command = Pattern.compile("minikafka (group reset [^.\"\\n]+)").matcher(error);
    assertTrue(command.find(), error);
    ok(command.group(1) + " --yes");
  }

  private static HttpResponse<String> next(String group, String topic) throws Exception {
    return post("groups/%s/topics/%s/next?wait=0".formatted(group, topic), "");
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    var uri = URI.create("http://127.0.0.1:%d/v1/%s".formatted(broker.httpPort(), path));
    var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body)).build();
    return HTTP.send(request, BodyHandlers.ofString());
  }

  /** Accepts jobs with Kafka's client, and then leaves the group. */
  private static List<String> consumeUpTo(String last, String group, String topic)
      throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", "127.0.0.1:" + broker.port(), "group.id", group);
    List<String> done = new ArrayList<>();
    try (var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of(topic));
      Poll.await(() -> {
        worker.poll(Duration.ofMillis(100)).forEach(job -> done.add(job.value()));
        return done.contains(last);
      });
      worker.commitSync().values().forEach(error -> assertTrue(error.isEmpty(), error::toString));
    }
    return done;
  }

  private static void fails(String file, String message, String... flags) throws IOException {
    Launcher.Result result = apply(file, flags);
    assertEquals(1, result.exitCode(), result::out);
    assertTrue(result.err().contains(message), result::err);
  }

  private static Launcher.Result apply(String text, String... flags) throws IOException {
    Path file = Files.writeString(dir.resolve("resources.yaml"), text);
    return run("apply -f %s %s".formatted(file, String.join(" ", flags)).strip());
  }

  private static String ok(String line) throws IOException {
    Launcher.Result result = run(line);
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static Launcher.Result run(String line) throws IOException {
    return WarmCommands.run((line + " --admin=127.0.0.1:" + broker.httpPort()).split(" "));
  }
}
