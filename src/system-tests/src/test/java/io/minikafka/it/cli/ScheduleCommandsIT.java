package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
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
          "schedule":{"targetTopic":"007","paused":false,"nextDueTime":"%s","latenessSeconds":0,"blockedReason":"the target '007' does not exist\
          """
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
      assertFails(
          "within 366 days", rig.shell("echo x | MINIKAFKA produce later --key a --at +400d"));
      assertFails("needs a key", rig.shell("echo x | MINIKAFKA produce later --at +1d"));
    }
  }

  @Test
  void aRecurringJobIsRegisteredCopiedRunAndCancelled() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      for (String name : List.of("later", "piped", "resent")) {
        rig.ok("topic", "create", name, "--config", "schedule.target.topic=jobs");
      }
      String file = Files.writeString(dir.resolve("job"), "x\n").toString();
      List<String> produce = List.of("produce", "later", "--file", file, "--key", "a");
      assertFails("--zone needs --cron", run(rig, produce, "--zone=UTC"));
      assertFails("with --at", run(rig, produce, "--cron=@daily", "--at=+1d"));
      assertFails("five fields", run(rig, produce, "--cron=0 0 6 * * *"));
      assertFails("zone 'Berlin'", run(rig, produce, "--cron=@daily", "--zone=Berlin"));
      assertEquals("", rig.ok("consume", "later"));
      assertContains("next run", run(rig, produce, "--cron=@yearly", "--zone=Europe/Berlin").err());

      String listed = dir.resolve("listed").toString();
      Files.writeString(Path.of(listed), rig.ok("schedule", "jobs", "later", "--output", "json"));
      rig.ok("produce", "piped", "--input", "json", "--file", listed);
      String consumed = dir.resolve("consumed").toString();
      Files.writeString(Path.of(consumed), rig.ok("consume", "later", "--output", "json"));
      rig.ok("search", "later", "--resend-to", "resent");
      for (String name : List.of("later", "piped", "resent")) {
        assertContains("@yearly (Europe/Berlin)", rig.ok("schedule", "jobs", name));
        String before = rig.ok("schedule", "jobs", name, "a");
        assertContains("repeats at @yearly", before);
        rig.ok("schedule", "run", name, "a");
        Poll.await(() -> rig.ok("schedule", "jobs", name, "a").equals(before));
      }
      assertEquals("x\nx\nx\n", rig.ok("consume", "jobs"));
      assertFalse(rig.ok("consume", "jobs", "--output", "json").contains("cron"));
      List<String> pipe = List.of("produce", "piped", "--input", "json", "--file");
      assertFails("list its jobs again", run(rig, pipe, listed));
      assertFails("list its jobs again", run(rig, pipe, consumed));
      Files.writeString(Path.of(consumed), rig.ok("consume", "later", "--output", "json"));
      assertEquals(0, run(rig, pipe, consumed).exitCode());

      rig.ok("schedule", "cancel", "later", "a");
      assertContains("no longer repeats", rig.ok("schedule", "jobs", "later", "a"));
    }
  }

  @Test
  void aQueueDelaysCountsAndCancelsItsJobs() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "mails", "--queue");
      rig.ok("topic", "create", "plain");
      String one = Files.writeString(dir.resolve("one"), "x\n").toString();
      String two = Files.writeString(dir.resolve("two"), "y\nz\n").toString();
      List<String> produce = List.of("produce", "mails", "--file", one);
      assertFails("name it with --id", run(rig, produce, "--at=+5m", "--key=k"));
      assertFails("name it with --id", run(rig, produce, "--cron=@daily", "--key=k"));
      assertFails("--id needs --at", run(rig, produce, "--id=a"));
      assertFails("1 to 256 bytes", run(rig, produce, "--at=+5m", "--id="));
      assertFails("--partition", run(rig, produce, "--at=+5m", "--partition=0"));
      assertFails("--queue", rig.run("produce", "plain", "--file", one, "--at=+5m", "--id=a"));
      assertEquals("", rig.ok("consume", "mails.later"));

      assertContains("next run", run(rig, produce, "--at=+5m", "--id=a").err());
      assertContains("next run", run(rig, produce, "--cron=@yearly", "--id=b").err());
      String json = rig.ok("produce", "mails", "--file", two, "--at=+5m", "--output=json");
      assertContains("\"partitions\":[],\"dueTime\"", json);
      rig.ok("produce", "mails.later", "--file", one, "--at=+5m", "--id=c");
      assertFails("one job", rig.run("produce", "mails", "--file", two, "--at=+5m", "--id=d"));
      Poll.await(() -> rig.ok("group", "describe", "mails").contains("0 failed, 6 delayed"));
      assertEquals("", rig.ok("consume", "mails"));

      String listed = rig.ok("schedule", "jobs", "mails.later", "--output", "json");
      String copy = Files.writeString(dir.resolve("listed"), listed).toString();
      assertFails("at once", rig.run("produce", "mails", "--input", "json", "--file", copy));
      for (String command : List.of("jobs", "run", "pause")) {
        String[] id = command.equals("run") ? new String[] {"a"} : new String[0];
        assertFails("name 'mails.later'", run(rig, List.of("schedule", command, "mails"), id));
      }
      assertEquals("cancelled b\ncancelled c\n", rig.ok("schedule", "cancel", "mails", "b", "c"));
      assertEquals(0, run(rig, produce, "--at=now", "--id=a").exitCode());
      Poll.await(() ->
          rig.broker().body("/v1/groups/mails").matches("\\{\"waiting\":1,.*\"delayed\":3,.*"));

      String note = "A purge leaves the delayed jobs (3)";
      assertContains("Delayed", rig.broker().body("/ui/groups/jobs?group=mails"));
      assertContains(note, rig.broker().body("/ui/groups/purge?group=mails"));
      assertContains("runs at once", rig.broker().body("/ui/topics/mails/records/produce"));
      assertContains(note, rig.run("group", "purge", "mails", "--dry-run").err());
      rig.ok("group", "purge", "mails", "--yes");
      assertContains(
          "0 waiting, 0 running, 0 retrying, 0 failed, 3 delayed",
          rig.ok("group", "describe", "mails"));
    }
  }

  private static Launcher.Result run(CommandLineRig rig, List<String> command, String... options)
      throws Exception {
    return rig.run(Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void produceAndTopicCommandsCatchMistakes() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("topic", "create", "later");
      String job = Files.writeString(dir.resolve("job"), "x\n").toString();
      String empty = Files.writeString(dir.resolve("empty"), "\n").toString();
      assertFails("not a schedule", rig.run("produce", "jobs", "--file", job, "--at", "+30d"));
      assertEquals("", rig.ok("consume", "jobs"));
      assertWarns(
          "not a schedule",
          rig.run("produce", "later", "--file", job, "--key", "a", "--at", "+50m"));
      assertFalse(
          rig.run("produce", "jobs", "--file", job, "--at", "now").err().contains("warning"));
      rig.ok("produce", "jobs", "--file", empty, "--key", "a");

      String topics =
          "topics: [{name: jobs}, {name: later, config: {schedule.target.topic: jobs}}]";
      String file = Files.writeString(dir.resolve("topics.yaml"), topics).toString();
      assertFails("--allow-data-loss: it is an ordinary topic", rig.run("apply", "-f", file));
      String[] alter = {"topic", "alter", "later", "--config", "schedule.target.topic=jobs"};
      assertFails("add --yes to turn later into a schedule", rig.run(alter));
      assertContains("up to 1 record will run as jobs", rig.typed("n", String.join(" ", alter)));
      rig.ok("apply", "-f", file, "--allow-data-loss");

      assertFails("schedule cancel", rig.run("produce", "later", "--file", empty, "--key", "a"));
      rig.ok("produce", "later", "--file", empty, "--key", "b", "--at", "+1w");
      rig.ok("produce", "later", "--file", empty, "--key", "c", "--null-value", "");
      assertEquals(3, rig.ok("consume", "later", "--output", "json").lines().count());

      assertWarns("schedule 'later' wait", rig.run("topic", "delete", "jobs", "--yes"));
      assertContains("[schedules] Schedule 'later'", rig.run("doctor").out());
      assertContains("Schedule &#39;later&#39;", rig.broker().body("/ui/"));
      assertWarns("cancels", rig.run("topic", "delete", "later", "--dry-run"));
      assertWarns(
          "'jbos' does not exist",
          rig.run("topic", "create", "other", "--config", "schedule.target.topic=jbos"));
    }
  }

  @Test
  void produceRefusesAnEmptyKeyButAStoredJobCanBeCancelled() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("topic", "create", "later", "--config", "schedule.target.topic=jobs");
      String job = Files.writeString(dir.resolve("job"), ":x\n").toString();
      assertFails("key is empty", rig.run("produce", "later", "--file", job, "--key", ""));
      assertFails("key is empty", rig.run("produce", "later", "--file", job, "--key-separator=:"));
      rig.ok("produce", "jobs", "--file", job, "--key", "");
      rig.ok("produce", "later", "--file", job, "--key", "", "--null-value", ":x");

      Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:" + rig.broker().port());
      try (var kafka =
          new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        long due = System.currentTimeMillis() + 3_600_000;
        kafka.send(new ProducerRecord<>("later", 0, due, "", "stored")).get();
      }
      assertContains("stored", rig.ok("schedule", "jobs", "later", "--output=json"));
      rig.ok("schedule", "cancel", "later", "");
      assertEquals("", rig.ok("schedule", "jobs", "later", "--output=json"));
    }
  }

  /** As with a login or --broker, unless the user adds --admin. */
  @Test
  void produceCatchesMistakesWithoutTheHttpPort() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("topic", "create", "later", "--config", "schedule.target.topic=jobs");
      // The rig would replace the whole word.
      String produce = " | env -u MINI''KAFKA_ADMIN MINIKAFKA produce ";
      assertFails("not a schedule", rig.shell("echo x" + produce + "jobs --at +30d"));
      assertFails("schedule cancel", rig.shell("echo" + produce + "later --key a"));
      var sent = rig.shell("echo x" + produce + "later --key a --at +30d");
      assertWarns("produced 1 record", sent);
      assertFalse(sent.err().contains("warning"), sent::err);
      assertWarns("not a schedule", rig.shell("echo x" + produce + "jobs --key b --at +50m"));

      String copy = "MINIKAFKA %s --output json" + produce + "later --input json";
      assertFails("without --admin", rig.shell(copy.formatted("consume later")));
      assertWarns("produced 1 record", rig.shell(copy.formatted("schedule jobs later")));
      assertWarns("produced 1 record", rig.shell(copy.formatted("consume jobs")));
    }
  }

  @Test
  void aPipeIntoAScheduleCopiesOnlyTheJobsThatWait() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.ok("topic", "create", "later", "--config", "schedule.target.topic=jobs");
      rig.ok("topic", "create", "other", "--config", "schedule.target.topic=");
      Instant due = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.SECONDS);
      String jobs =
          """
          {"key":"delivered","value":{"n":1}}
          {"key":"again","value":{"n":1},"timestamp":"DUE"}
          {"key":"again","value":null}
          {"key":"again","value":{"n":2},"timestamp":"DUE"}
          {"key":"cancelled","value":{"n":1},"timestamp":"DUE"}
          {"key":"cancelled","value":null}
          """;
      produceJson(rig, "later", jobs.replace("DUE", due.toString()));
      Poll.await(() -> rig.ok("topic", "describe", "later", "--output", "json").contains("" + due));
      String dump = rig.ok("consume", "later", "--output", "json");

      assertWarns("skipped 5 records", produceJson(rig, "other", dump, "--set", "fixed=true"));
      String copy = rig.ok("consume", "other", "--output", "json");
      assertEquals(1, copy.lines().count(), copy);
      assertEquals("{\"n\":2,\"fixed\":true}\n", rig.ok("consume", "other"));
      assertEquals(due, Instant.parse(new JsonObject(copy).getString("timestamp")));
      assertWarns(
          "1 record to other; skipped 5", rig.run("search", "later", "--resend-to", "other"));

      // The broker cannot tell which jobs of another one still wait, unless the input says so.
      rig.ok("topic", "create", "moved", "--config", "schedule.target.topic=");
      String waiting = rig.ok("schedule", "jobs", "later", "--output", "json");
      for (String source : List.of("\"elsewhere\"", "\"moved\"")) {
        var foreign = produceJson(rig, "moved", dump.replace("\"later\"", source));
        assertFails("minikafka schedule jobs", foreign);
        assertEquals("", rig.ok("consume", "moved"));
      }
      var listed = produceJson(rig, "moved", waiting.replace("\"later\"", "\"elsewhere\""));
      assertWarns("produced 1 record", listed);
      assertFalse(listed.err().contains("warning"), listed::err);
      assertContains("again waits", rig.ok("schedule", "jobs", "moved", "again"));
      assertWarns(
          "produced 6 records", produceJson(rig, "moved", dump.replaceAll("\"offset\":\\d+,", "")));
      rig.ok("schedule", "cancel", "later", "again");
      assertWarns("skipped 1 record", produceJson(rig, "moved", waiting));
      assertWarns("produced 6 records", produceJson(rig, "jobs", dump));
    }
  }

  private Launcher.Result produceJson(
      CommandLineRig rig, String topic, String json, String... options) throws Exception {
    String file = Files.writeString(dir.resolve("input.json"), json).toString();
    var command = Stream.of("produce", topic, "--input", "json", "--file", file);
    return rig.run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void aRestoredArchiveHasItsSchedulesPaused() throws Exception {
    String archive = dir.resolve("archive").toString();
    try (var rig = new CommandLineRig(Files.createDirectory(dir.resolve("old")))) {
      rig.ok("topic", "create", "later", "--config", "schedule.target.topic=jobs");
      String job = Files.writeString(dir.resolve("job"), "x\n").toString();
      rig.ok("produce", "later", "--file", job, "--key", "a");
      rig.ok("backup", "create", archive);
      var restored =
          rig.run("backup", "restore", archive, "--data-dir", dir.resolve("data").toString());
      assertWarns("minikafka schedule resume later", restored);
    }
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      Poll.await(() -> rig.run("doctor").out().contains("the schedule is paused"));
      Poll.await(() ->
          rig.broker()
              .body("/q/metrics")
              .matches("(?s).*\\nminikafka_schedule_lateness_seconds [1-9].*"));
      assertEquals("", rig.ok("consume", "jobs"));
    }
  }

  private static void assertWarns(String warning, Launcher.Result result) {
    assertEquals(0, result.exitCode(), result::err);
    assertContains(warning, result.err());
  }

  private static void assertFails(String error, Launcher.Result result) {
    assertTrue(result.exitCode() > 0, result::out);
    assertContains(error, result.err());
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
