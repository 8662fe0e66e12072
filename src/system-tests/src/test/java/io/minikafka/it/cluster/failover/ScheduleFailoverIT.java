package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Operators and applications use schedules and queues through a standby, which then takes over. */
@OnCluster
@Timeout(600)
class ScheduleFailoverIT {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path dir;

  private final int dataPort = FreePorts.next();
  private final int httpPort = FreePorts.next();

  @Test
  void changesAndAPauseSurviveAFailoverAndARestorePauses() throws Exception {
    Path archive = dir.resolve("archive");
    try (Node leader = broker("leader", dir);
        Node standby = broker("standby", dir)) {
      int leaderPort = FreePorts.next();
      leader.start("--port=" + leaderPort, "--http-port=" + FreePorts.next());
      leader.awaitOutput(" serves: ");
      start(standby).awaitOutput(" stands by: ");
      admin("topic create jobs");
      admin("topic create later --config schedule.target.topic=jobs");
      Path jobs = Files.writeString(dir.resolve("jobs"), "a:1\nb:2\nc:3\nd:4\n");
      run(
          "produce later --key-separator : --at +1d --file %s --broker 127.0.0.1:%d"
              .formatted(jobs, leaderPort));

      Path digest = Files.writeString(dir.resolve("digest"), "again\n");
      admin("topic create digests --queue");
      String register = "produce digests --id r --cron @yearly --file " + digest;
      admin(register + " --broker 127.0.0.1:" + leaderPort);
      admin("schedule pause digests.later");
      admin("schedule run digests.later r");

      admin("schedule run later a");
      awaitDelivered("a");
      admin("schedule pause later");
      admin("schedule run later b");
      admin("schedule cancel later --key c --exact --yes");
      assertEquals(2, admin("schedule jobs later --output json").lines().count());

      leader.kill();
      standby.awaitOutput(" serves: ");
      awaitPausedWithOverdueJobs();
      assertEquals("1\n", delivered());
      admin("schedule resume later");
      awaitDelivered("b");
      assertEquals("1\n2\n", delivered());
      assertTrue(admin("schedule jobs later c").contains("c was cancelled"));
      // A replica starts, and must not replace the run that is overdue.
      admin(register + " --broker 127.0.0.1:" + dataPort);
      admin("schedule resume digests.later");
      awaitDigests(1);
      admin(
          "produce digests --id late --at +1d --file %s --broker 127.0.0.1:%d"
              .formatted(digest, dataPort));
      admin("backup create " + archive);
    }

    try (Node restored = broker("restored", dir.resolve("other cluster"))) {
      String flags = String.join(" ", SharedStorage.flags(restored.dataDir()).subList(0, 3));
      String advice = run("backup restore %s %s".formatted(archive, flags)).err();
      assertTrue(advice.contains("minikafka schedule resume later"), advice);
      start(restored).awaitOutput(" serves: ");
      admin("schedule run later d");
      awaitPausedWithOverdueJobs();
      assertEquals("1\n2\n", delivered());
      admin("schedule resume later");
      awaitDelivered("d");
      assertEquals("1\n2\n4\n", delivered());
      assertEquals(200, post("digests/records?id=paused&at=now", "again"));
      admin("schedule resume digests.later");
      admin("schedule run digests.later r late");
      awaitDigests(4);
    }
  }

  @Test
  void aQueuesJobsFallDueDuringAFailoverOnStorageNodes() throws Exception {
    try (Node leader = broker("leader", dir);
        Node standby = broker("standby", dir)) {
      failOverAtTheDueTime(leader, standby);
    }
  }

  @Test
  void aQueuesJobsFallDueDuringAFailoverOnABucket() throws Exception {
    try (Minio minio = Minio.start(dir.resolve("minio"))) {
      List<String> serve = new ArrayList<>(S3Server.env(minio.environment()));
      serve.addAll(
          List.of(
              Node.launcher(), "serve", "--host=127.0.0.1", "--cluster=" + S3Server.url("prod")));
      try (Node leader = new Node(dir.resolve("leader"), serve);
          Node standby = new Node(dir.resolve("standby"), serve)) {
        failOverAtTheDueTime(leader, standby);
      }
    }
  }

  /**
   * Three replicas register one job all the time, as if they kept restarting. The leader is killed
   * just before the job is due, so the new leader gets registrations while the run is overdue.
   */
  private void failOverAtTheDueTime(Node leader, Node standby) throws Exception {
    leader.start("--port=" + FreePorts.next(), "--http-port=" + FreePorts.next());
    leader.awaitOutput(" serves: ");
    start(standby).awaitOutput(" stands by: ");
    admin("topic create mails --queue");

    Instant due = Instant.now().plusSeconds(66).truncatedTo(ChronoUnit.MINUTES);
    ZonedDateTime time = due.atZone(ZoneOffset.UTC);
    String daily = "&cron=%d+%d+*+*+*".formatted(time.getMinute(), time.getHour());
    for (String job : List.of("once&at=" + due, "dropped&at=" + due, "ended" + daily)) {
      assertEquals(200, post("mails/records?id=" + job, job.split("&", -1)[0]));
    }
    assertEquals(200, post("mails/records?id=dropped&at=now&null=true", ""));
    admin("schedule cancel mails ended");

    var registrations = new AtomicInteger();
    Runnable replica =
        () -> {
          if (post("mails/records?id=daily" + daily, "daily") == 200) {
            registrations.incrementAndGet();
          }
        };
    try (var replicas = Executors.newScheduledThreadPool(3)) {
      for (int i = 0; i < 3; i++) {
        var _ = replicas.scheduleWithFixedDelay(replica, 0, 100, TimeUnit.MILLISECONDS);
      }
      Node.await("the due time", () -> Instant.now().isAfter(due.minusMillis(1_500)));
      leader.kill();
      assertTrue(registrations.getAndSet(0) >= 3);
      standby.awaitOutput(" serves: ");
      Node.await(
          "more registrations", () -> Instant.now().isAfter(due) && registrations.get() >= 30);
    }
    Node.await("the runs", () -> mails().containsAll(List.of("daily", "once")));

    standby.kill();
    start(leader);
    // Delivery is in the order of the due times, so no earlier job follows this one.
    Node.await("a send", () -> post("mails/records?id=last&at=now", "last") == 200);
    Node.await("the last job", () -> mails().contains("last"));
    assertEquals(List.of("daily", "last", "once"), mails());
    String next = admin("schedule jobs mails.later daily --output json");
    assertTrue(next.contains(due.plus(Duration.ofDays(1)).toString()), next);
  }

  private List<String> mails() throws Exception {
    return run("consume mails --broker 127.0.0.1:" + dataPort).out().lines().sorted().toList();
  }

  /** Returns the status, or 0 if the broker cannot be reached. */
  private int post(String path, String body) {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/v1/topics/%s".formatted(httpPort, path)))
            .timeout(Duration.ofSeconds(30))
            .POST(BodyPublishers.ofString(body));
    return HTTP.sendAsync(request.build(), BodyHandlers.discarding())
        .handle((response, _) -> response == null ? 0 : response.statusCode())
        .join();
  }

  private Node broker(String name, Path cluster) {
    Path cache = dir.resolve(name);
    SharedStorage.join(cache, cluster);
    List<String> command = new ArrayList<>(List.of(Node.launcher(), "serve", "--host=127.0.0.1"));
    command.addAll(SharedStorage.flags(cache));
    command.removeIf(flag -> flag.contains("settings-version"));
    return new Node(cache, command);
  }

  private Node start(Node broker) throws Exception {
    return broker.start("--port=" + dataPort, "--http-port=" + httpPort);
  }

  private void awaitDelivered(String key) throws Exception {
    Node.await(key, () -> admin("schedule jobs later " + key).contains(" was delivered"));
  }

  private void awaitDigests(int runs) throws Exception {
    String consume = "consume digests --broker 127.0.0.1:" + dataPort;
    Node.await("its run", () -> run(consume).out().equals("again\n".repeat(runs)));
    assertTrue(admin("schedule jobs digests.later r").contains("repeats at @yearly"));
  }

  private void awaitPausedWithOverdueJobs() throws Exception {
    String late = "(?s)(?=.*\"cause\":\"paused\").*\"latenessSeconds\":[1-9].*";
    Node.await(
        "a late pause",
        () ->
            admin("schedule list --output json")
                .lines()
                .anyMatch(line -> !line.contains("digests") && line.matches(late)));
  }

  private String delivered() throws Exception {
    return run("consume jobs --broker 127.0.0.1:" + dataPort).out();
  }

  private String admin(String line) throws Exception {
    return run(line + " --admin 127.0.0.1:" + httpPort).out();
  }

  private static Launcher.Result run(String line) throws Exception {
    Launcher.Result result = WarmCommands.run(line.split(" ", -1));
    assertEquals(0, result.exitCode(), result::err);
    return result;
  }
}
