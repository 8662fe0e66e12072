package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import io.minikafka.it.storage.StoredFormatsIT;
import io.minikafka.suite.Slow;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A queue's life with {@code topic create --queue}, and with {@code queue: true} in a file. */
@Timeout(300)
class QueueShorthandIT {
  private static final String CREATE = "topic create mails --queue";
  private static final String SCHEDULE = "topic create mails.later --config schedule.target.topic=";
  private static final String FILE = "topics: [{name: mails, queue: true}]";
  private static final List<String> BOTH = List.of("mails", "mails.later");

  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  @TempDir Path dir;
  private CommandLineRig rig;

  /** The option for a test's own broker; empty for the shared one. */
  private String address = "";

  @BeforeEach
  void useSharedBroker() throws Exception {
    rig = SHARED.get();
  }

  @Test
  void aQueueWorksAtOnceAndAgainAfterItsDeletion() throws Exception {
    for (String job : List.of("first", "second")) {
      assertLinesMatch(
          List.of(
              "created mails with 1 partition, id .*",
              "workers use the group mails, and delayed jobs wait in mails.later"),
          quiet(CREATE).lines().toList());
      assertFalse(run("doctor").out().contains("mails"));
      post("topics/mails/records", job);
      assertEquals(1, new JsonObject(rig.broker().body("/v1/groups/mails")).getInteger("waiting"));
      assertEquals(job, runJob("mails"));
      post("topics/mails.later/records?key=k", "delayed");
      assertEquals("delayed", runJob("mails"));

      ok("group pause mails");
      Launcher.Result preview = run("topic delete mails --dry-run");
      assertLinesMatch(
          List.of("would delete mails.later with .*", "would delete mails with .*"),
          preview.out().lines().toList());
      assertFalse(preview.err().contains("does not exist"), preview::err);
      assertEquals("deleted mails.later\ndeleted mails\n", ok("topic delete mails --yes"));
    }
  }

  @Test
  void aNewQueueLeavesThePauseOfAGroupThatHasAnotherTopic() throws Exception {
    ok("topic create other");
    post("topics/other/records", "job");
    assertEquals("job", runJob("mails", "other"));
    ok("group pause mails");
    ok(CREATE);
    assertTrue(new JsonObject(rig.broker().body("/v1/groups/mails")).getBoolean("paused"));
  }

  @Slow
  @Test
  void atTheLimitOfSchedulesNothingIsCreated() throws Exception {
    var small = List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m");
    try (var broker = BrokerProcess.startBy(small, dir.resolve("data"));
        var kafka = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port()))) {
      address = " --admin 127.0.0.1:" + broker.httpPort();
      var target = Map.of("schedule.target.topic", "other");
      var tooMany =
          IntStream.range(0, 200)
              .mapToObj(i -> new NewTopic("s" + i, 1, (short) 1).configs(target));
      assertThrows(ExecutionException.class, kafka.createTopics(tooMany.toList()).all()::get);
      List<String> before = topics();
      assertFails("schedules; delete one", run(CREATE));
      assertFails("schedules; delete one", apply(FILE, ""));
      assertEquals(before, topics());

      ok("topic delete %s --yes".formatted(before.getFirst()));
      ok(CREATE);
    }
  }

  @Test
  void theUsualOptionsApply() throws Exception {
    String create =
        CREATE
            + " --partitions 3 --config retention.finished.ms=1d --config max.message.bytes=2MiB"
            + " --if-not-exists --output json";
    assertTrue(new JsonObject(quiet(create + " --dry-run")).getBoolean("dryRun"));
    assertEquals(List.of(), topics());

    var created = new JsonObject(quiet(create));
    assertEquals(3, created.getInteger("partitionCount"));
    assertEquals("mails.later", created.getString("schedule"));
    assertFalse(created.getBoolean("existed"));
    assertEquals("86400000", config("mails", "retention.finished.ms"));
    assertEquals("2097152", config("mails.later", "max.message.bytes"));

    assertTrue(new JsonObject(quiet(create)).getBoolean("existed"));
    assertFails("queue 'mails' already exists", run(CREATE));
    assertTrue(run(CREATE + " --if-not-exists --partitions 2").err().contains("3 partitions"));
  }

  @Test
  void aRefusalCreatesNothing() throws Exception {
    assertFails("the limit is 243", run("topic create --queue " + "a".repeat(244)));
    assertFails("cleanup.policy=delete", run(CREATE + " --config cleanup.policy=compact"));
    assertFails("another topic", run(CREATE + " --config schedule.topic=mails"));
    assertFails("cannot be empty", run(CREATE + " --config schedule.topic="));
    assertFails("its own schedule", run(CREATE + " --config schedule.target.topic=a"));
    assertFails("schemas", run(CREATE + " --config confluent.value.schema.validation=true"));
    assertEquals(List.of(), topics());

    ok(SCHEDULE + "other");
    assertFails("is not a schedule with the target 'mails'", run(CREATE));
    assertFails("is not a schedule with the target 'mails'", apply(FILE, ""));

    ok("topic create other");
    rig.produce("other", 0, 1);
    ok("consume other --group readers --max 1");
    assertFails("not a share group", run("topic create readers --queue"));
    assertEquals(List.of("mails.later", "other"), topics());
  }

  @Test
  void aRepeatCompletesAnInterruptedCreation() throws Exception {
    ok(SCHEDULE + "mails");
    assertTrue(quiet(CREATE).startsWith("created mails"));

    post("topics/mails/records", "job");
    ok("group delete mails --yes");
    assertTrue(quiet(CREATE).startsWith("completed the queue mails"));
    assertEquals("job", runJob("mails"));
  }

  @Test
  void anExistingTopicIsConvertedOnlyByTheCommandsOfTheError() throws Exception {
    ok("topic create mails");
    post("topics/mails/records", "old");
    runJob("mailers");

    assertFails("is not a queue", apply(FILE, "--allow-data-loss"));
    Launcher.Result refused = run(CREATE + " --if-not-exists");
    assertFails("is not a queue", refused);
    assertEquals(List.of("mails"), topics());

    String commands = refused.err().split("`", -1)[1];
    var converted = rig.shell(commands.replace("minikafka ", "MINIKAFKA ") + " --yes");
    assertEquals(0, converted.exitCode(), converted::err);
    assertEquals("604800000", config("mails", "retention.finished.ms"));
    post("topics/mails.later/records?key=k", "new");
    assertEquals("new", runJob("mailers"));
    assertFails("may have run in another group", run(CREATE));
  }

  @Test
  void aWorkerOfAnotherGroupIsToldTheQueuesGroup() throws Exception {
    ok(CREATE);
    HttpResponse<String> refused = request("groups/mailers/topics/mails/next", "");
    assertEquals(409, refused.statusCode());
    assertTrue(refused.body().contains("use the group 'mails'"), refused::body);

    ok(refused.body().replaceFirst("(?s).*minikafka (.*--to-latest).*", "$1 --yes"));
    post("topics/mails/records", "job");
    assertEquals("job", runJob("mailers"));
    assertEquals("job", runJob("mails"));
  }

  @Test
  void doctorReportsABrokenLinkAndADeletionSparesAnothersSchedule() throws Exception {
    ok(CREATE);
    ok("topic create other");
    ok("topic delete mails.later --yes");
    assertTrue(run("doctor").out().contains("its schedule 'mails.later' does not exist"));

    ok(SCHEDULE + "other");
    assertTrue(run("doctor").out().contains("Queue 'mails' refuses delayed jobs"));
    assertEquals("deleted mails\n", ok("topic delete mails --yes"));
  }

  @Test
  void aProtectedQueueKeepsItsSchedule() throws Exception {
    ok(CREATE + " --config deletion.protection.enable=true");
    assertFails("protect", run("topic delete mails --yes"));
    assertEquals(BOTH, topics());
    ok("topic alter mails --config deletion.protection.enable=false");
  }

  @Test
  void aFileDeclaresTheSameQueueAndPruningKeepsItsSchedule() throws Exception {
    ok(CREATE);
    String exported = ok("export");
    assertEquals("no changes needed\n", apply(FILE, "--prune --allow-data-loss").out());
    assertEquals("no changes needed\n", apply(exported, "--prune").out());
    apply("topics: []", "--prune --allow-data-loss --prune-exclude topics:mails");
    assertEquals(BOTH, topics());

    for (String file : List.of(FILE, exported)) {
      apply("topics: []", "--prune --allow-data-loss");
      assertEquals(List.of(), topics());
      Launcher.Result applied = apply(file, "");
      assertFalse(applied.err().contains("warning"), applied::err);
      assertTrue(applied.out().endsWith("3 changes made\n"), applied::out);
      assertEquals(exported, ok("export"));
    }
  }

  @Test
  void aFileMayAlsoListTheScheduleAndTheGroup() throws Exception {
    String file =
        """
        topics:
          - {name: mails.later, config: {segment.ms: 1h}}
          - {name: mails, queue: true, partitions: 2, config: {retention.finished.ms: 30d}}
        groups:
          - {name: mails, topics: [mails], start: latest}
        """;
    assertTrue(apply(file, "").out().endsWith("3 changes made\n"));
    assertEquals("no changes needed\n", apply(file, "--prune").out());
    assertEquals("mails", config("mails.later", "schedule.target.topic"));
    assertFails("--allow-data-loss", apply(file.replace("30d", "1d"), ""));
    assertFails("7ms", apply(file.replace("30d", "7"), "--allow-data-loss"));
    String alter = "topic alter mails --config retention.ms=-1 --config retention.finished.ms=7";
    assertEquals(2, run(alter + " --yes").exitCode());
    assertFails(
        "not a schedule with the target",
        apply(file.replace("segment.ms: 1h", "schedule.target.topic: other"), ""));
  }

  @Test
  void anUpgradeMustBeFinalizedFirstAndDefaultsDoNotApply() throws Exception {
    EmbeddedBroker.unpackFixture("v8/clean.tar.gz", Files.createDirectory(dir.resolve("data")));
    try (var old = BrokerProcess.start(dir.resolve("data"), StoredFormatsIT.OPEN);
        var kafka = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + old.port()))) {
      address = " --admin 127.0.0.1:" + old.httpPort();
      List<String> before = topics();
      assertFails("upgrade finalize", run("topic create q --queue"));
      assertFails("upgrade finalize", apply(FILE.replace("mails", "q"), ""));
      assertEquals(before, topics());

      ok("upgrade finalize --yes");
      var compact = new AlterConfigOp(new ConfigEntry("log.cleanup.policy", "compact"), OpType.SET);
      var defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
      kafka.incrementalAlterConfigs(Map.of(defaults, List.of(compact))).all().get();
      ok("topic create q --queue");
      ok("topic create plain");
      assertEquals("compact", config("plain", "cleanup.policy"));
      assertEquals("delete", config("q", "cleanup.policy"));
    }
  }

  @Slow
  @Test
  void theDocumentedRightsAreEnoughAndEachIsCheckedFirst() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "a long password");
    String asAdmin = " --user admin --password-file " + password;
    String acls =
        """
        users: [{name: u, passwordFile: password}]
        acls:
          - {principal: u, topic: mails, operations: [create, read, write]}
          - {principal: u, topic: mails.later, operations: [create, write, read]}
          - {principal: u, group: mails, operations: [read]}
        """;
    try (var secured =
        BrokerProcess.start(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password)) {
      address = " --admin 127.0.0.1:" + secured.httpPort();
      String create = CREATE + asAdmin.replace("admin", "u");
      for (String lacking :
          List.of(
              acls.replace("create, write, read", "write, read"),
              acls.replace("create, write, read", "create, write"),
              acls.replace("[read]", "[describe]"))) {
        assertEquals(0, apply(lacking, "--prune" + asAdmin).exitCode());
        assertFails("not authorized", run(create));
        assertEquals("", ok("topic list --output json" + asAdmin));
      }
      apply(acls, "--prune" + asAdmin);
      assertTrue(ok(create).startsWith("created mails"));
    }
  }

  private Launcher.Result run(String line) throws Exception {
    return rig.run((line.strip() + address).split(" "));
  }

  private String ok(String line) throws Exception {
    return rig.ok((line + address).split(" "));
  }

  /** The output of a command that succeeds without a warning. */
  private String quiet(String line) throws Exception {
    Launcher.Result result = run(line);
    assertFalse(result.err().contains("warning"), result::err);
    assertEquals(0, result.exitCode());
    return result.out();
  }

  private Launcher.Result apply(String text, String options) throws Exception {
    return run("apply -f " + Files.writeString(dir.resolve("file.yaml"), text) + " " + options);
  }

  private List<String> topics() throws Exception {
    return ok("topic list --output json")
        .lines()
        .map(line -> new JsonObject(line).getString("topic"))
        .toList();
  }

  private String config(String topic, String key) throws Exception {
    return new JsonObject(ok("topic describe " + topic + " --output json"))
        .getJsonObject("settings")
        .getJsonObject(key)
        .getString("value");
  }

  private String runJob(String group) throws Exception {
    return runJob(group, "mails");
  }

  private String runJob(String group, String topic) throws Exception {
    var job = post("groups/%s/topics/%s/next?wait=30s".formatted(group, topic), "");
    assertEquals(200, job.statusCode());
    post("receipts/" + job.headers().firstValue("Minikafka-Receipt").orElseThrow() + "/accept", "");
    return job.body();
  }

  private HttpResponse<String> post(String path, String body) throws Exception {
    HttpResponse<String> response = request(path, body);
    assertTrue(response.statusCode() < 300, response::body);
    return response;
  }

  private HttpResponse<String> request(String path, String body) throws Exception {
    var uri = URI.create("http://127.0.0.1:%d/v1/%s".formatted(rig.broker().httpPort(), path));
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body)).build();
      return client.send(request, BodyHandlers.ofString());
    }
  }

  private static void assertFails(String text, Launcher.Result result) {
    assertEquals(1, result.exitCode(), result::err);
    assertTrue(result.err().contains(text), result::err);
  }
}
