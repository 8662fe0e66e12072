package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs scripts that use Docker, and skips the test without an engine. After the test, it removes
 * every container, volume and network whose name starts with {@code $NAME}.
 *
 * <p>The engine may be in a virtual machine, so tests use no bind mounts, and run their clients in
 * containers.
 */
final class Docker implements BeforeEachCallback, AfterEachCallback {
  static final Poll POLL = new Poll(300, 2_000);
  private static final int SCRIPT_LIMIT_S = 1_200;
  private static final Set<String> built = new HashSet<>();

  final String name = "minikafka-it-" + UUID.randomUUID().toString().substring(0, 8);
  private boolean available;

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    Tools.require("docker");
    Result engine = attempt("docker version");
    assumeTrue(engine.exitCode() == 0, "no Docker engine: " + engine.err().strip());
    available = true;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    if (!available) {
      return;
    }
    if (context.getExecutionException().isPresent()) {
      String logs =
          """
          for c in $(docker ps -a -f name=$NAME --format '{{.Names}}'); do
            echo "Log of $c:"
            docker exec $c sh -c 'journalctl -n 60 -u "minikafka*"' || docker logs -n 60 $c 2>&1
          done
          """;
      System.out.println(attempt(logs).out());
    }
    run(
        """
        for c in $(docker ps -aq -f name=$NAME); do docker rm -fv $c; done
        for v in $(docker volume ls -q -f name=$NAME); do docker volume rm $v; done
        for n in $(docker network ls -q -f name=$NAME); do docker network rm $n; done
        """);
  }

  static String version() {
    Path prefix = Path.of(System.getProperty("it.artifact.prefix"));
    return prefix.getFileName().toString().substring("minikafka-".length());
  }

  String brokerImage() throws Exception {
    return build("minikafka:" + version(), "deploy/container/Containerfile target");
  }

  String kafkaImage() throws Exception {
    return build(
        "minikafka-kafka:" + version(), "deploy/container/Containerfile --target kafka target");
  }

  String storageImage() throws Exception {
    return build("minikafka-storage:" + version(), "deploy/container/Containerfile.storage target");
  }

  String machineImage() throws Exception {
    String context = "src/test-data/deploy/machine";
    return build("minikafka-it-machine", context + "/Containerfile " + context);
  }

  private String build(String tag, String fileAndContext) throws Exception {
    if (!built.contains(tag)) {
      run("docker build -t " + tag + " -f " + fileAndContext);
      built.add(tag);
    }
    return tag;
  }

  /** Runs kcat or curl in the network of the engine's host, where ports are published. */
  String client(String script) throws Exception {
    return run(
        "docker run --rm --name $NAME-client --network host "
            + machineImage()
            + " "
            + shell(script));
  }

  /** Returns the standard output of a script that must succeed. */
  String run(String script) throws Exception {
    Result result = attempt(script);
    assertEquals(0, result.exitCode(), () -> script + "\n" + result.out() + result.err());
    return result.out().strip();
  }

  void await(String script) throws Exception {
    POLL.until(() -> script + "\n" + attempt(script), () -> attempt(script).exitCode() == 0);
  }

  Result attempt(String script) throws Exception {
    return Launcher.runCommand(
        Map.of("NAME", name, "COMPOSE_PROJECT_NAME", name),
        List.of("bash", "-ec", script),
        SCRIPT_LIMIT_S);
  }

  /** The command that runs a script in a container. */
  static String shell(String script) {
    return "timeout 600 bash -ec '" + script.replace("'", "'\\''") + "'";
  }
}
