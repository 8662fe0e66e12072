package io.minikafka.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.Launcher.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The image that {@code src/main/container} makes of this build, run as narrowly as {@code
 * deploy/k8s/base} runs it: nothing can be written but its volume and /tmp, and it may do nothing
 * that others may not.
 *
 * <p>Skipped where there is no podman, where it runs no container of whatever kind, or without the
 * images to begin with; none is ever pulled. What podman needs on a machine besides is given in
 * {@code -Dpodman.build=…} and {@code -Dpodman.run=…}.
 */
@Timeout(900)
class ContainerImageIT {
  private static final Path CONTAINERFILE = Path.of("src/main/container/Containerfile");
  private static final Pattern BASE_IMAGE = Pattern.compile("(?m)^ARG (?:JDK|BASE)=(\\S+)$");

  private static final String IMAGE = "localhost/minikafka-it:" + ProcessHandle.current().pid();
  private static final String VOLUME = "minikafka-it-" + ProcessHandle.current().pid();

  /** The commands run inside; so no port is taken from anybody. */
  private static final String NO_NETWORK = "--network=none";

  private static final int BUILD_LIMIT_S = 600;
  private static final int READY_LIMIT_MS = 60_000;
  private static final int POLL_MS = 100;

  private static boolean podman;

  private final List<String> containers = new ArrayList<>();

  @BeforeAll
  static void buildFromWhatIsThere() throws Exception {
    podman =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "podman")));
    skipUnless(podman, "no podman on the PATH");
    List<MatchResult> bases =
        BASE_IMAGE.matcher(Files.readString(CONTAINERFILE)).results().toList();
    assertEquals(2, bases.size());
    for (MatchResult base : bases) {
      boolean there = podman("image", "exists", base.group(1)).exitCode() == 0;
      skipUnless(there, "podman has no image " + base.group(1) + ", and pulls none here");
    }
    runsAnything(bases.getLast().group(1));
    Result built = build(CONTAINERFILE, Launcher.path().resolveSibling(""));
    assertEquals(0, built.exitCode(), () -> built.out() + built.err());
  }

  /** With nothing of ours in it: a machine where that fails says nothing about the image. */
  private static void runsAnything(String base) throws Exception {
    Path context = Files.createTempDirectory("containerfile");
    Path file = context.resolve("Containerfile");
    try {
      Files.writeString(file, "FROM " + base + "\nRUN true\n");
      Result built = build(file, context);
      skipUnless(built.exitCode() == 0, "podman builds nothing here: " + built.err().strip());
    } finally {
      Files.delete(file);
      Files.delete(context);
    }
    List<String> command = new ArrayList<>(List.of("run", "--rm", "--pull=never"));
    command.addAll(words("podman.run", NO_NETWORK));
    command.addAll(List.of(IMAGE, "true"));
    Result ran = podman(command.toArray(String[]::new));
    skipUnless(ran.exitCode() == 0, "podman runs nothing here: " + ran.err().strip());
  }

  private static Result build(Path containerfile, Path context) throws Exception {
    // Without layers, no images are left behind but the one.
    List<String> command = new ArrayList<>(List.of("podman", "build", "--layers=false"));
    command.addAll(List.of("--pull=never", "-f", containerfile.toString(), "-t", IMAGE));
    command.addAll(words("podman.build", ""));
    command.add(context.toString());
    return Launcher.runCommand(Map.of(), command, BUILD_LIMIT_S);
  }

  private static void skipUnless(boolean there, String reason) {
    if (!there) {
      System.out.println("ContainerImageIT skipped: " + reason);
    }
    assumeTrue(there, reason);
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
    if (podman) {
      podman("rmi", "--force", IMAGE);
    }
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
  void commandsTakeAndPrintEveryLetter() throws Exception {
    String container = start();
    ok("exec", container, "minikafka", "topic", "create", "letters");
    ok("exec", container, "sh", "-c", "echo 0 | minikafka produce letters");
    String format = "$(printf '%%v \\303\\251')";
    String line = "minikafka consume letters --max 1 --format \"" + format + "\"";
    assertEquals("0 \u00e9", ok("exec", container, "sh", "-c", line));
  }

  @Test
  void whatWasTrainedInTheBuildIsUsed() throws Exception {
    String container = start();
    String cache = "/opt/minikafka/quarkus-app/broker.aot";
    String maps = ok("exec", container, "cat", "/proc/1/maps");
    assertTrue(maps.contains(cache), maps);
    // With this mode, Java does not begin without it.
    String strict = "JAVA_OPTS=-XX:AOTMode=on -XX:AOTCache=" + cache.replace("broker", "cli");
    ok("exec", "--env", strict, container, "minikafka", "--version");
  }

  /** A container of the image that is ready, with the one volume. */
  private String start(String... arguments) throws Exception {
    String name = VOLUME + "-" + containers.size();
    containers.add(name);
    List<String> command = new ArrayList<>(List.of("run", "--detach", "--pull=never"));
    command.addAll(List.of("--name", name, "--read-only", "--cap-drop=ALL"));
    command.addAll(List.of("--volume", VOLUME + ":/var/lib/minikafka"));
    command.addAll(words("podman.run", NO_NETWORK));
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

  private static List<String> words(String property, String otherwise) {
    String options = System.getProperty(property, otherwise).strip();
    return options.isEmpty() ? List.of() : List.of(options.split("\\s+"));
  }

  private static String ok(String... args) throws IOException, InterruptedException {
    Result result = podman(args);
    assertEquals(0, result.exitCode(), () -> String.join(" ", args) + ": " + result.err());
    return result.out();
  }

  private static Result podman(String... args) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("podman"));
    command.addAll(List.of(args));
    return Launcher.runCommand(Map.of(), command);
  }
}
