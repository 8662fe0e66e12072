package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.minikafka.suite.Shipped;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Installs and upgrades the archives under a real systemd, with the manual's commands. */
@Shipped
@Timeout(1800)
class ShippedUnitsIT {
  private static final String BROKER = "minikafka";
  private static final String STORAGE = "minikafka-storage";
  private static final String WRITE =
      "minikafka topic create orders; echo hello | minikafka produce orders";
  private static final String READ = "minikafka consume orders";

  @RegisterExtension final Docker docker = new Docker();
  private final String version = Docker.version();

  @Test
  void theBrokerKeepsItsRecordsPrivateAndReturnsAfterAKillAndAReboot() throws Exception {
    SystemdMachine machine = brokerWithARecord();
    assertPrivate(machine, "/var/lib/minikafka");

    kill(machine, BROKER);
    machine.awaitLog(BROKER, " serves: ");
    machine.reboot();
    machine.awaitLog(BROKER, " serves: .* 0 bytes checked");
    assertEquals("hello", machine.run(READ));

    assertEquals(
        "success", machine.run("systemctl stop minikafka; systemctl show -P Result minikafka"));
    machine.run("echo MINIKAFKA_PORT=none >/etc/default/minikafka; systemctl start minikafka");
    machine.await("systemctl is-failed minikafka");
    assertEquals("2", machine.run("systemctl show -P ExecMainStatus minikafka"));
  }

  @Test
  void theDataMovesAndAForgottenStepNeverServesAnEmptyLog() throws Exception {
    SystemdMachine machine = brokerWithARecord();
    machine.run(
        "echo MINIKAFKA_DATA_DIR=/srv/minikafka/data >/etc/default/minikafka; systemctl restart minikafka");
    machine.await("journalctl -u minikafka | grep 'has no data, but /var/lib/minikafka/data has'");

    machine.run(": >/etc/default/minikafka\n" + steps("install", "Move the data"));
    machine.awaitLog(BROKER, " serves: .* /srv/minikafka/data,");
    assertEquals("hello", machine.run(READ));

    machine.run("systemctl revert minikafka; systemctl restart minikafka");
    machine.await("journalctl -u minikafka | grep 'read-only file system.*ReadWritePaths='");
  }

  @Test
  void threeMachinesFormAClusterThatSurvivesKills() throws Exception {
    List<SystemdMachine> machines = new ArrayList<>();
    String[] start = steps("install", "Start the node").split("(?m)^(?=rm )", 2);
    for (int id = 1; id <= 3; id++) {
      var machine = SystemdMachine.boot(docker, "s" + id, archive(BROKER), archive(STORAGE));
      machine.run(steps("install", "A storage node under systemd"));
      machine.run(
          "sed -i 's/--id 1/--id %1$d --host s%1$d/' /etc/systemd/system/minikafka-storage.service"
              .formatted(id));
      machine.run(start[0]);
      machines.add(machine);
    }
    for (SystemdMachine machine : machines) {
      machine.awaitLog(STORAGE, " serves");
      machine.run(start[1]);
    }
    for (SystemdMachine machine : machines.subList(0, 2)) {
      machine.run(
          "printf '%s\\n' MINIKAFKA_CLUSTER_PEERS=s1,s2,s3 MINIKAFKA_HOST=0.0.0.0 MINIKAFKA_ADVERTISED_HOST=s1 >/etc/default/minikafka");
      install(machine, version);
    }
    SystemdMachine leader = machines.getFirst();
    leader.await("minikafka cluster status --check");
    leader.run(WRITE);
    assertPrivate(leader, "/var/lib/minikafka-storage");

    kill(leader, BROKER);
    kill(leader, STORAGE);
    leader.awaitLog(STORAGE, " serves");
    leader.await("minikafka cluster status --check");
    assertEquals("hello", machines.get(1).run(READ));
  }

  @Test
  void anUpgradeInPlaceAndTheWayBackLoseNothingWhileClientsRun(@TempDir Path dir) throws Exception {
    // Both builds can have the same snapshot version, and so the same file name.
    String previous = "previous";
    Path previousArchive = Files.copy(previousArchive(), dir.resolve("minikafka-previous.tar.gz"));
    assertNotEquals(-1, Files.mismatch(previousArchive, archive(BROKER)), "the same build twice");
    var machine = SystemdMachine.boot(docker, "broker", archive(BROKER), previousArchive);
    install(machine, previous);
    machine.run("minikafka topic create orders");
    startClients(machine);
    awaitTraffic(machine, previous);

    String replace = steps("upgrade", "Under systemd");
    machine.run(replace);
    awaitTraffic(machine, version);
    machine.run(steps("upgrade", "Update the unit"));
    awaitTraffic(machine, version);
    assertEquals("1", mappedCaches(machine));
    assertPrivate(machine, "/var/lib/minikafka");

    machine.run(replace.replace(version, previous));
    awaitTraffic(machine, previous);

    // An operator who only unpacks the archive keeps the old release's caches.
    machine.run(replace.replaceAll("(?m)^(rm |\\S+-train).*", ""));
    awaitTraffic(machine, version);
    assertEquals("0", mappedCaches(machine));

    machine.run("touch stop");
    machine.await("test -s producer.exit");
    assertEquals("0", machine.run("cat producer.exit"), machine.run("cat producer.log"));
    List<String> sent = machine.run("cat sent").lines().toList();
    assertIterableEquals(sent, machine.run(READ).lines().toList());
    machine.await("grep -x " + sent.getLast() + " received");
    // A group may read a record again after a rebalance.
    assertIterableEquals(sent, machine.run("cat received").lines().distinct().toList());
  }

  /** With -E, kcat keeps running while its only broker is down. */
  private static void startClients(SystemdMachine machine) throws Exception {
    machine.run(
        """
        set +e
        numbers() { for ((i = 0; ; i += 50)); do [ -e stop ] && return; seq -f %020.0f $i $((i + 49)); sleep 0.2; done; }
        (numbers | tee sent | kcat -E -b localhost -P -t orders -X enable.idempotence=true; echo $? >producer.exit) &>producer.log &
        kcat -E -b localhost -u -X auto.offset.reset=earliest -G billing orders >received 2>consumer.log &
        """);
  }

  /** Waits until the consumer has a record that was created after this release had started. */
  private static void awaitTraffic(SystemdMachine machine, String release) throws Exception {
    machine.awaitLog(BROKER, " serves: ");
    assertInstalled(machine, release);
    machine.await("tail *.log; grep -x '0*" + machine.run("wc -l <sent") + "' received");
  }

  /** Compares the jars, because a version identifies only a build that knew its commit. */
  private static void assertInstalled(SystemdMachine machine, String release) throws Exception {
    machine.run(
        """
        rm -rf unpacked; mkdir unpacked
        tar xzf minikafka-%s.tar.gz -C unpacked --strip-components=1
        cd unpacked
        find libexec -name '*.jar' -exec sha256sum {} + >jars.sha256
        cd /opt/minikafka
        sha256sum --check --quiet "$OLDPWD/jars.sha256"
        """
            .formatted(release));
  }

  private static String mappedCaches(SystemdMachine machine) throws Exception {
    return machine.run(
        """
        runuser -u minikafka cat /proc/$(systemctl show -P MainPID minikafka)/maps >maps
        grep -o '/.*[.]aot' maps | sort -u | wc -l
        """);
  }

  private SystemdMachine brokerWithARecord() throws Exception {
    var machine = SystemdMachine.boot(docker, "broker", archive(BROKER));
    install(machine, version);
    machine.run(WRITE);
    return machine;
  }

  private void install(SystemdMachine machine, String release) throws Exception {
    machine.run(
        steps("install", "systemd").replace(version, release).replace("minikafka -f", "minikafka"));
    machine.awaitLog(BROKER, " serves: | stands by");
  }

  /** Returns when systemd has started the unit again. */
  private static void kill(SystemdMachine machine, String unit) throws Exception {
    String invocation = "systemctl show -P InvocationID " + unit;
    String killed = machine.run(invocation + "; kill -9 $(systemctl show -P MainPID " + unit + ")");
    machine.await(invocation + " | grep -v " + killed);
  }

  private static void assertPrivate(SystemdMachine machine, String directory) throws Exception {
    String listing = machine.run("runuser -u nobody ls " + directory + "/data 2>&1 || true");
    assertTrue(listing.endsWith("Permission denied"), listing);
  }

  private static String steps(String page, String heading) throws IOException {
    return ManualPage.block("operate/" + page, heading, "sh");
  }

  private Path archive(String program) {
    return Path.of("target", program + "-" + version + ".tar.gz");
  }

  private static Path previousArchive() throws IOException {
    String launcher = System.getProperty("it.previous.launcher", "");
    assumeFalse(launcher.isEmpty(), "needs -Dit.previous.launcher=PATH of the last release");
    try (var files = Files.list(Path.of(launcher).toAbsolutePath().resolveSibling(""))) {
      return files
          .filter(file -> file.getFileName().toString().matches("minikafka-\\d.*\\.tar\\.gz"))
          .findFirst()
          .orElseThrow(() -> new AssertionError("no archive beside " + launcher));
    }
  }
}
