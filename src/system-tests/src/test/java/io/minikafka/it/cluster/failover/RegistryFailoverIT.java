package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.it.smallpod.Workload;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients register schemas throughout kills, failovers and two restores of one archive. */
@Chaos
@Timeout(900)
class RegistryFailoverIT {
  @TempDir Path dir;

  private final Workload load = new Workload();
  private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger names = new AtomicInteger();
  private volatile RegistryHttp target;

  @Test
  void noIdIsGivenToTwoSchemas() throws Exception {
    try {
      Path archive = dir.resolve("archive");
      Set<Integer> archived = failOverTwice(archive);
      restoreAndKill(archive, archived, dir.resolve("first"));
      restoreAndKill(archive, archived, dir.resolve("second"));
    } finally {
      assertEquals(List.of(), load.stop().stream().map(Throwable::getCause).toList());
    }
    System.out.println(acknowledged.size() + " schemas were acknowledged");
  }

  /** The clients always call the standby. Returns IDs that the archive must have. */
  private Set<Integer> failOverTwice(Path archive) throws Exception {
    try (var cluster = new TestCluster(dir).patient()) {
      cluster.bootstrap();
      TestCluster.Broker first = cluster.addBroker();
      TestCluster.Broker second = cluster.addBroker();
      first.node().start();
      Node.await("a leader", first::hasTakenOver);
      second.node().start();
      target = RegistryHttp.at(second.adminAddress());
      for (int i = 0; i < 4; i++) {
        load.start("client " + i, this::register);
      }
      awaitProgress();
      Set<Integer> archived = Set.copyOf(acknowledged.keySet());
      run("backup", "create", archive.toString(), "--admin", first.adminAddress());
      first.node().kill();
      awaitProgress();
      first.node().start();
      target = RegistryHttp.at(first.adminAddress());
      awaitProgress();
      second.node().kill();
      awaitProgress();
      assertResolve(Set.copyOf(acknowledged.keySet()));
      return archived;
    }
  }

  private void restoreAndKill(Path archive, Set<Integer> archived, Path data) throws Exception {
    run("backup", "restore", archive.toString(), "--data-dir", data.toString());
    Set<Integer> maybeLost = new HashSet<>(acknowledged.keySet());
    maybeLost.removeAll(archived);
    for (int life = 0; life < 2; life++) {
      try (var broker = BrokerProcess.start(data)) {
        target = RegistryHttp.at("127.0.0.1:" + broker.httpPort());
        awaitProgress();
        Set<Integer> kept = new HashSet<>(acknowledged.keySet());
        kept.removeAll(maybeLost);
        assertResolve(kept);
        broker.kill();
      }
    }
  }

  private void register() throws InterruptedException {
    while (load.pause(50)) {
      // Two clients register each schema, under different subjects.
      int number = names.incrementAndGet();
      String schema = RegistryHttp.schema("R" + number / 2, 200);
      try {
        RegistryHttp.Reply reply = target.register("s" + number, schema);
        if (reply.status() != 503 && reply.status() != 429) {
          assertEquals(
              schema, acknowledged.computeIfAbsent(reply.ok().get("id").asInt(), _ -> schema));
        }
      } catch (IOException brokerIsDown) {
        load.count("failed calls", 1);
      }
    }
  }

  private void awaitProgress() throws Exception {
    int goal = acknowledged.size() + 20;
    Node.await("registrations", () -> acknowledged.size() >= goal || !load.pause(0));
  }

  private void assertResolve(Set<Integer> ids) throws Exception {
    for (int id : ids) {
      assertEquals(
          acknowledged.get(id), target.get("/schemas/ids/" + id).ok().get("schema").asText());
    }
  }

  private static void run(String... command) throws Exception {
    Launcher.Result result = Launcher.run(command);
    assertEquals(0, result.exitCode(), result::err);
  }
}
