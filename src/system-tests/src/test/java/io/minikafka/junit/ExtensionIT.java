package io.minikafka.junit;

import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.interop.KafkaInstallation;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code Scenarios.java} on Java 17, if that is installed, and the Spring project. */
@Timeout(300)
class ExtensionIT {
  private static final Path JAR =
      Path.of(
          System.getProperty("it.artifact.prefix")
                  .replaceFirst("minikafka-(?=[^/]*$)", "minikafka-junit-")
              + ".jar");
  private static final Path GUIDE = Path.of("docs/develop/testing.md");
  private static final Path JAVA_17 = Path.of("/usr/lib/jvm/java-17-openjdk-amd64");
  private static final String LIBRARIES =
      ".*/(junit-(jupiter|platform)-|opentest4j|apiguardian|kafka-clients|slf4j-api)[^/]*";

  @TempDir static Path shared;
  private static String classPath;

  private Path tmp;
  private Path log;
  private Path cacheDirectory;
  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void compileScenarios() throws IOException {
    Matcher program =
        Pattern.compile("(?s)```java\n(import .*?)```").matcher(Files.readString(GUIDE));
    assertTrue(program.find());
    Path guideTest = Files.writeString(shared.resolve("OrdersTest.java"), program.group(1));
    classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.matches(LIBRARIES))
            .collect(joining(":", shared + ":" + JAR + ":", ""));
    String[] args = {
      "--release=17",
      "-cp",
      classPath,
      "-d",
      shared + "",
      "src/system-tests/programs/junit/Scenarios.java",
      guideTest + ""
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, args));
  }

  @BeforeEach
  void createDirectories(@TempDir Path dir) throws IOException {
    tmp = Files.createDirectory(dir.resolve("temporary files"));
    log = dir.resolve("output");
    cacheDirectory = shared.resolve("cache directory");
  }

  @AfterEach
  void killChildren() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  @Slow
  void parallelClassesGetTheirOwnBrokersAndFailedStartsAreExplained() throws Exception {
    String output = finish(scenarios("", "Lifecycle", "Neighbor", "InvalidValue", "KafkaSetting"));

    assertContains(output, "4 passed, 2 failed; 0 processes left");
    assertContains(output, "The broker exited with code 2 during startup");
    assertContains(output, "sometimes");
    assertContains(output, "'num.partitions=3' is not of the form minikafka.NAME=VALUE");
    assertEquals(List.of(), leftovers());
  }

  @Test
  void theManualNamesThisJarAndItsTestPasses() throws Exception {
    String version = JAR.getFileName().toString().replaceAll("^minikafka-junit-|\\.jar$", "");
    assertContains(Files.readString(GUIDE), "<version>" + version + "</version>");
    assertContains(Files.readString(GUIDE), "io.minikafka:minikafka-junit:" + version + "\"");

    assertContains(finish(scenarios("", "OrdersTest")), "1 passed, 0 failed");
  }

  @Test
  void anotherJvmWaitsUntilTheBrokerIsUnpacked(@TempDir Path emptyCache) throws Exception {
    cacheDirectory = emptyCache;
    Process tests = scenarios("", "OrdersTest");
    File root = emptyCache.resolve("junit").toFile();
    while (root.listFiles() == null
        || Stream.of(root.listFiles()).noneMatch(one -> new File(one, "quarkus-app").exists())) {
      assertFalse(tests.waitFor(Duration.ofMillis(1)), Files.readString(log));
    }

    Path home = root.listFiles()[0].toPath();
    try (var jar = new ZipFile(JAR.toFile());
        var lock = FileChannel.open(home.resolve("unpack.lock"), WRITE);
        var _ = lock.lock()) {
      String prefix = "META-INF/minikafka/";
      for (ZipEntry entry : jar.stream().toList()) {
        if (entry.getName().startsWith(prefix) && !entry.isDirectory()) {
          File file = home.resolve(entry.getName().substring(prefix.length())).toFile();
          assertEquals(entry.getSize(), file.length(), entry.getName());
        }
      }
    }
    assertContains(finish(tests), "1 passed, 0 failed");
  }

  @Test
  @Chaos
  void nothingIsLeftAfterSigkill() throws Exception {
    Process tests = scenarios("", "Hanging");
    while (!Files.readString(log).contains("waiting")) {
      assertFalse(tests.waitFor(Duration.ofMillis(20)), Files.readString(log));
    }
    List<ProcessHandle> children = tests.descendants().toList();
    assertEquals(2, children.size(), "the broker and the watchdog");
    assertEquals(1, leftovers().size());

    tests.destroyForcibly();

    // A zombie has no command.
    while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
      Thread.sleep(20);
    }
    assertEquals(List.of(), leftovers());
  }

  @Test
  void anOldJdkGetsAnErrorThatSaysWhatToDo(@TempDir Path jdk) throws Exception {
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"21.0.4\"\n");
    Files.createSymbolicLink(
        Files.createDirectory(jdk.resolve("bin")).resolve("java"), Path.of("/bin/sh"));

    String output = finish(scenarios(jdk.toString(), "Hanging"));

    assertContains(output, "needs JDK 25 or later");
    assertContains(output, jdk + " is too old). Install one, and set the system property");
  }

  /** Two forks start with an empty cache directory, and one of them creates the AOT caches. */
  @Test
  @Interop
  void aSpringProjectNeedsOnlyTheDependencyAndTheAnnotation(@TempDir Path cache) throws Exception {
    String output =
        finish(
            start(
                List.of(
                    "src/system-tests/programs/spring-junit/build",
                    JAR.toString(),
                    "test",
                    "-Dminikafka.junit.cache=" + cache,
                    "-Dminikafka.junit.train=true",
                    "-DargLine=-XX:TieredStopAtLevel=1 '-Djava.io.tmpdir=" + tmp + "'")));

    assertContains(output, "Tests run: 5, Failures: 0, Errors: 0, Skipped: 0");
    try (Stream<Path> files = Files.walk(cache)) {
      assertEquals(1, files.filter(file -> file.endsWith("broker.aot")).count(), output);
    }
    assertEquals(List.of(), leftovers().stream().filter(n -> n.startsWith("minikafka")).toList());
  }

  private Process scenarios(String brokerJdk, String... names) throws IOException {
    Path home = Files.exists(JAVA_17) ? JAVA_17 : Path.of(System.getProperty("java.home"));
    List<String> command = new ArrayList<>(List.of(home + "/bin/java", "-cp", classPath));
    command.addAll(KafkaInstallation.FAST_START);
    command.add("-Djava.io.tmpdir=" + tmp);
    command.add("-Dminikafka.junit.cache=" + cacheDirectory);
    command.add("-Dminikafka.junit.train=false");
    command.add("-Dminikafka.junit.java-home=" + brokerJdk);
    command.add("Scenarios");
    command.addAll(List.of(names));
    return start(command);
  }

  private Process start(List<String> command) throws IOException {
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // The broker must not inherit the settings of the application under test.
    builder.environment().put("MINIKAFKA_NODE_ID", "invalid");
    started.add(builder.start());
    return started.getLast();
  }

  private String finish(Process process) throws IOException, InterruptedException {
    assertEquals(0, process.waitFor(), Files.readString(log));
    return Files.readString(log);
  }

  private List<String> leftovers() throws IOException {
    try (Stream<Path> files = Files.list(tmp)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  private static void assertContains(String output, String expected) {
    assertTrue(output.contains(expected), () -> expected + " is not in:\n" + output);
  }
}
