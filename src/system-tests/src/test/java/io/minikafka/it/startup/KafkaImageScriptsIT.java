package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of the image target {@code kafka} from a directory, without an image. */
@Timeout(180)
@Interop
class KafkaImageScriptsIT {
  private final int port = FreePorts.next();

  @TempDir Path root;
  private Process container;

  @BeforeEach
  void install() throws Exception {
    Path home = Files.createDirectories(root.resolve("opt/minikafka"));
    Path launcher = Launcher.path().toAbsolutePath();
    Files.createSymbolicLink(home.resolve("minikafka"), launcher);
    Files.createSymbolicLink(home.resolve("quarkus-app"), launcher.resolveSibling("quarkus-app"));
    Files.createSymbolicLink(root.resolve("opt/java"), Path.of(System.getProperty("java.home")));
    run("cp", "-R", "deploy/container/files/kafka", home.toString());
    run("sh", home + "/kafka/install-scripts", root.toString());
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (container != null) {
      List<ProcessHandle> children = container.descendants().toList();
      children.forEach(ProcessHandle::destroyForcibly);
      container.destroyForcibly().waitFor();
      children.forEach(child -> child.onExit().join());
    }
  }

  /** The steps of Testcontainers for Python with KRaft; with ZooKeeper it leaves out the edits. */
  @Test
  void confluentsStartStepsLaunchTheBrokerAndCubFindsIt() throws Exception {
    String script =
        """
        export KAFKA_LOG_DIRS=$PWD/data
        steps=$PWD/etc/confluent/docker
        sed -i /ZOOKEEPER/d $steps/configure
        echo 'kafka-storage format' >>$steps/configure
        . $steps/bash-config
        $steps/configure
        $steps/ensure
        $steps/launch
        """;
    // The image's sh is bash.
    String output = start("bash", "--posix", "-ec", script);

    assertTrue(output.contains("Kafka Server started"), output);
    assertTrue(output.contains("[KafkaServer id=4] started"), output);
    run(root + "/usr/bin/cub", "kafka-ready", "-b", "127.0.0.1:" + port, "1", "60");
  }

  /** Returns the output once the broker is ready. */
  private String start(String... command) throws IOException, InterruptedException {
    Path log = root.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("KAFKA_LISTENERS", "PLAINTEXT://127.0.0.1:" + port);
    builder.environment().put("KAFKA_BROKER_ID", "4");
    builder.environment().put("QUARKUS_HTTP_PORT", "0");
    container = builder.start();
    while (!Files.readString(log).matches("(?s).*in Kafka's words[^\\n]*\\n.*")) {
      assertFalse(container.waitFor(Duration.ofMillis(50)), Files.readString(log));
    }
    return Files.readString(log);
  }

  private static void run(String... command) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), List.of(command), 120);
    assertEquals(0, result.exitCode(), result.out() + result.err());
  }
}
