package io.minikafka.it.startup;

import static io.minikafka.it.startup.Podman.ok;
import static io.minikafka.it.startup.Podman.podman;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.fixture.Launcher.Result;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The image that {@code deploy/container} makes of this build, run as narrowly as {@code
 * deploy/k8s/base} runs it: nothing can be written but its volume and /tmp, and it may do nothing
 * that others may not.
 */
@Tag("image")
@Timeout(900)
class ContainerImageIT {
  private static final String IMAGE = "localhost/minikafka-it:" + ProcessHandle.current().pid();
  private static final String VOLUME = "minikafka-it-" + ProcessHandle.current().pid();

  private static final int READY_LIMIT_MS = 60_000;
  private static final int POLL_MS = 100;

  private final List<String> containers = new ArrayList<>();

  @BeforeAll
  static void buildImage() throws Exception {
    Podman.buildOrSkip(IMAGE);
  }

  @AfterEach
  void removeContainers() throws Exception {
    for (String container : containers) {
      podman("rm", "--force", "--time=0", container);
    }
    podman("volume", "rm", "--force", VOLUME);
  }

  @AfterAll
  static void removeImage() throws Exception {
    Podman.removeImage(IMAGE);
  }

  @Test
  void recordsOutliveTheContainerOnItsVolume() throws Exception {
    String lines = String.join("\n", IntStream.range(0, 1_000).mapToObj(i -> "" + i).toList());
    String first = start();
    ok("exec", first, "minikafka", "topic", "create", "numbers");
    ok("exec", first, "sh", "-c", "seq 0 999 | minikafka produce numbers");
    assertEquals(lines + "\n", ok("exec", first, "minikafka", "consume", "numbers"));
    stop(first);

    String second = start("serve", "--retention-ms", "7d");
    String log = log(second);
    assertTrue(log.contains(" 0 bytes checked, no damage"), log);
    assertEquals(lines + "\n", ok("exec", second, "minikafka", "consume", "numbers"));
    stop(second);
  }

  /** The letter is made in the container, so that no locale but its own counts. */
  @Test
  void commandsAcceptAndPrintNonAsciiText() throws Exception {
    String container = start();
    ok("exec", container, "minikafka", "topic", "create", "letters");
    ok("exec", container, "sh", "-c", "echo 0 | minikafka produce letters");
    String format = "$(printf '%%v \\303\\251')";
    String line = "minikafka consume letters --max 1 --format \"" + format + "\"";
    assertEquals("0 \u00e9", ok("exec", container, "sh", "-c", line));
  }

  @Test
  void theAotCacheOfTheBuildIsUsed() throws Exception {
    String container = start();
    String cache = "/opt/minikafka/quarkus-app/broker.aot";
    String maps = ok("exec", container, "cat", "/proc/1/maps");
    assertTrue(maps.contains(cache), maps);
    // With this mode, Java does not begin without it.
    String strict = "JAVA_OPTS=-XX:AOTMode=on -XX:AOTCache=" + cache.replace("broker", "cli");
    ok("exec", "--env", strict, container, "minikafka", "--version");
  }

  @Test
  void anotherNetworkNamespaceReachesBothPorts() throws Exception {
    try (var network = new PrivateNetwork(List.of("broker"))) {
      start(List.of("--network=ns:" + network.namespace("broker")));
      for (int port : List.of(9092, 8080)) {
        assertDoesNotThrow(() -> new Socket(network.machine("broker").host(), port).close());
      }
    }
  }

  /** A container of the image that is ready, with the one volume. */
  private String start(String... arguments) throws Exception {
    return start(List.of(), arguments);
  }

  /**
   * @param network the option that replaces the usual network, if any
   */
  private String start(List<String> network, String... arguments) throws Exception {
    String name = VOLUME + "-" + containers.size();
    containers.add(name);
    List<String> command = new ArrayList<>(List.of("run", "--detach", "--pull=never"));
    command.add("--env=AWS_EC2_METADATA_DISABLED=true");
    if (containers.size() == 1) {
      // A later container finds data on the volume, and needs no host.
      command.add("--env=MINIKAFKA_HOST=0.0.0.0");
    }
    command.addAll(List.of("--name", name, "--read-only", "--cap-drop=ALL"));
    command.addAll(List.of("--volume", VOLUME + ":/var/lib/minikafka"));
    command.addAll(Podman.runOptions());
    command.removeIf(word -> !network.isEmpty() && word.startsWith("--network="));
    command.addAll(network);
    command.add(IMAGE);
    command.addAll(List.of(arguments));
    ok(command.toArray(String[]::new));
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(READY_LIMIT_MS);
    String log = log(name);
    while (!log.contains(" serves: ")) {
      assertEquals("running", ok("inspect", "--format={{.State.Status}}", name).strip(), log);
      assertTrue(System.nanoTime() < end, log);
      Thread.sleep(POLL_MS);
      log = log(name);
    }
    return name;
  }

  /** By SIGTERM, which must reach the broker. */
  private static void stop(String container) throws Exception {
    ok("stop", "--time=50", container);
    String log = log(container);
    assertEquals("143", ok("wait", container).strip(), log);
    assertTrue(log.contains(" stopped cleanly"), log);
  }

  private static String log(String container) throws Exception {
    Result log = podman("logs", container);
    return log.out() + log.err();
  }
}
