package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator manages the schedule "later" through a standby, which then takes over. */
@OnCluster
@Timeout(600)
class ScheduleFailoverIT {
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
      admin("topic create digests");
      admin("topic create digests.later --config schedule.target.topic=digests");
      String register = "produce digests.later --key r --cron @yearly --file " + digest;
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
      admin("schedule resume digests.later");
      admin("schedule run digests.later r");
      awaitDigests(2);
    }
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
