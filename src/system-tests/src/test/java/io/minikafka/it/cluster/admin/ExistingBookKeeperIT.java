package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster on ZooKeeper's and BookKeeper's own main classes, with their default settings. */
@Chaos
class ExistingBookKeeperIT {
  private final Peer zooKeeper = new Peer("127.0.0.1", FreePorts.next());
  private final List<Process> processes = new ArrayList<>();

  @TempDir Path dir;

  @Test
  void nothingIsLostWithABookieAndTheLeadersDisk() throws Exception {
    startZooKeeper();
    String shell = "org.apache.bookkeeper.bookie.BookieShell";
    assertEquals(0, java(shell, "-conf", bookieConfig("shell"), "initnewcluster").waitFor());
    for (String name : List.of("bookie1", "bookie2", "bookie3")) {
      java("org.apache.bookkeeper.server.Main", "--conf", bookieConfig(name));
    }

    String[] flags = SharedStorage.flags(List.of(zooKeeper), "guest").toArray(String[]::new);
    try (var leader = BrokerProcess.start(dir.resolve("first"), flags);
        var traffic = new Traffic("127.0.0.1:" + leader.port())) {
      traffic.awaitProgress();
      processes.getLast().destroyForcibly().waitFor();
      traffic.awaitProgress();
      leader.kill();
      try (var next = leader.restart(dir.resolve("second"), flags)) {
        traffic.awaitProgress();
        traffic.stopAndVerify();
        System.out.println(leader.output() + next.output());
      }
    }
  }

  private void startZooKeeper() throws Exception {
    String config =
        """
        dataDir=%s
        clientPortAddress=127.0.0.1
        clientPort=%d
        admin.enableServer=false
        """
            .formatted(dir.resolve("zookeeper"), zooKeeper.port());
    java(
        "org.apache.zookeeper.server.ZooKeeperServerMain",
        Files.writeString(dir.resolve("zoo.cfg"), config).toString());
    Node.await("ZooKeeper", () -> zooKeeper.probe(Optional.empty()).isEmpty());
  }

  private String bookieConfig(String name) throws IOException {
    String config =
        """
        metadataServiceUri=zk://%1$s/ledgers
        journalDirectories=%2$s/journal
        ledgerDirectories=%2$s/ledgers
        bookiePort=%3$d
        advertisedAddress=127.0.0.1
        listeningInterface=lo
        allowLoopback=true
        """
            .formatted(zooKeeper, dir.resolve(name), FreePorts.next());
    return Files.writeString(dir.resolve(name + ".conf"), config).toString();
  }

  private Process java(String... mainAndArguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-Djava.net.preferIPv4Stack=true",
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-cp",
                Path.of(Node.launcher()).resolveSibling("storage/lib/*").toString()));
    command.addAll(List.of(mainAndArguments));
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve(processes.size() + ".log").toFile())
            .start());
    return processes.getLast();
  }

  @AfterEach
  void stop() throws Exception {
    for (int i = 0; i < processes.size(); i++) {
      processes.get(i).destroyForcibly().waitFor();
      List<String> log = Files.readAllLines(dir.resolve(i + ".log"));
      log.subList(Math.max(0, log.size() - 20), log.size()).forEach(System.out::println);
    }
  }
}
