package io.minikafka.it.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import io.minikafka.undo.RunningConsumers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the release right after each of two restores. */
@Chaos
@Upgrade
@Timeout(600)
class OffsetGapUpgradeIT {
  @TempDir Path root;

  private final String previous =
      Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
  private final int httpPort = FreePorts.next();
  private final Operator operator = new Operator("127.0.0.1:" + httpPort);

  @Test
  void eachReleaseContinuesAfterTheOthersRestore() throws Exception {
    int port = FreePorts.next();
    var serve =
        List.of(
            Node.launcher(),
            "serve",
            "--host=127.0.0.1",
            "--port=" + port,
            "--http-port=" + httpPort);
    try (var node = new Node(root.resolve("data"), serve)) {
      node.useLauncher(previous).start().awaitOutput(" serves: ");
      operator.run(0, "topic create t");
      append("first");
      assertTrue(restore(node, previous).contains("a gap of 1,000,000 offsets"));
      append("restored");

      replace(node, Node.launcher());
      append("upgraded");
      assertTrue(
          restore(node, Node.launcher(), "-Dminikafka.storage.offset-gap=5000")
              .contains("a gap of 5,000 offsets."));
      append("after-gap");
      assertTrue(operator.run(0, "log tail t 0 --from 0").contains("1005002  unused"));

      replace(node, previous);
      append("returned");
      operator.run(0, "log verify");
      try (var consumers = new RunningConsumers(port)) {
        consumers.addValidating();
        consumers.readAll(List.of("first", "restored", "upgraded", "after-gap", "returned"));
      }
    }
  }

  private void append(String value) throws Exception {
    operator.run(0, "log append t 0 --value " + value);
  }

  private String restore(Node node, String launcher, String... flags) throws Exception {
    Path archive = Files.createTempDirectory(root, "backup").resolve("archive");
    operator.run(0, "backup create " + archive);
    node.wipe();
    List<String> command =
        new ArrayList<>(
            List.of(
                launcher, "backup", "restore", archive.toString(), "--data-dir=" + node.dataDir()));
    command.addAll(List.of(flags));
    var result = Launcher.runCommand(Map.of(), command);
    assertEquals(0, result.exitCode(), result::toString);
    node.start().awaitOutput(" serves: ");
    return result.err();
  }

  private static void replace(Node node, String launcher) throws Exception {
    assertEquals(143, node.terminate());
    node.useLauncher(launcher).start().awaitOutput(" serves: ");
  }
}
