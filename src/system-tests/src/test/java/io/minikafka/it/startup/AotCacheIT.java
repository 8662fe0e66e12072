package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What was trained when the program was packaged is used where it fits, and else is nobody's
 * trouble.
 */
class AotCacheIT {
  private static final Path APP = Launcher.path().resolveSibling("quarkus-app");

  @TempDir Path dir;

  @BeforeEach
  void aCacheWasMade() {
    assumeFalse(Boolean.getBoolean("train.skip"), "built with -Dtrain.skip: no AOT caches");
    // The build only warns about this.
    assertTrue(Files.exists(APP.resolve("broker.aot")), "minikafka-train has failed");
  }

  @Test
  void aBrokerMapsItsAotCache() throws Exception {
    try (BrokerProcess broker = BrokerProcess.start(dir.resolve("data"))) {
      String maps = Files.readString(Path.of("/proc/" + broker.pid() + "/maps"));
      assertTrue(maps.contains(APP.resolve("broker.aot").toRealPath().toString()), maps);
    }
  }

  /**
   * Loading them and linking their lambdas would delay the first jobs by half a second. Those of
   * the console would take several more MiB.
   */
  @Test
  void theCacheHasTheClassesOfJobsAndTheConsole() throws Exception {
    Path log = dir.resolve("classes.txt");
    String options = "JAVA_OPTS=-Xlog:class+load:file=" + log;
    try (var broker = BrokerProcess.startBy(List.of("env", options), dir.resolve("data"))) {
      assertEquals(143, broker.terminate());
    }
    String loaded = Files.readString(log);
    for (String name :
        List.of("JobsReader", "JobsJson", "ReceiptHandler", "SettleRules", "QueueViews")) {
      assertTrue(loaded.contains("." + name + " source: shared objects file"), name);
    }
    assertFalse(loaded.contains("com.nimbusds"), "the cache has the library of single sign-on");
  }

  /** Java ignores the cache without compressed pointers, as it does after an update of Java. */
  @ParameterizedTest
  @CsvSource({"true, +, false", "true, -, true", "false, -, false"})
  void aSmallBrokerWarnsIfJavaIgnoresTheCache(boolean small, char pointers, boolean warns)
      throws Exception {
    String options =
        "JAVA_OPTS=-Xmx256m -Dio.minikafka.needsAotCache=%b -XX:%cUseCompressedOops"
            .formatted(small, pointers);
    try (var broker = BrokerProcess.startBy(List.of("env", options), dir.resolve("data"))) {
      assertEquals(143, broker.terminate());
      assertEquals(warns, broker.output().contains("no usable AOT cache"), broker.output());
    }
  }

  /** The first collection adds about 12 MiB to an idle broker. */
  @Test
  void anIdleBrokerNeedsNoCollection() throws Exception {
    Path log = dir.resolve("gc.log");
    String options = "JAVA_OPTS=-XX:MaxRAM=1g -XX:ActiveProcessorCount=2 -Xlog:gc:file=" + log;
    try (var broker = BrokerProcess.startBy(List.of("env", options), dir.resolve("data"))) {
      assertEquals(143, broker.terminate());
      assertLinesMatch(List.of(".* Using Serial"), Files.readAllLines(log));
    }
  }

  @Test
  void aCommandLoadsItsClassesFromTheAotCache() throws Exception {
    Path log = dir.resolve("classes.txt");
    Result result = version("-Xlog:class+load:file=" + log);
    assertEquals(0, result.exitCode(), result::err);
    List<String> ours =
        Files.readAllLines(log).stream()
            .filter(l -> l.contains(" io.minikafka.main.Main "))
            .toList();
    assertEquals(1, ours.size());
    assertTrue(ours.getFirst().contains("source: shared objects file"), ours::getFirst);
  }

  @Test
  void trainingCachesNoMachineCode() throws Exception {
    for (String cache : List.of("cli.aot", "broker.aot")) {
      String log = version("-Xlog:aot+codecache* -XX:AOTCache=" + APP.resolve(cache)).out();
      assertTrue(log.contains("AOT Code Cache is empty"), log);
    }
  }

  /** Elsewhere Java would have to rewrite all of it first, and elsewhere again each time. */
  @Test
  @Slow
  void theCacheIsAlwaysMappedAtTheSameAddress() throws Exception {
    Result first = version("-Xlog:gc+metaspace::none");
    assertTrue(first.out().contains("archive(s) mapped at"), first::out);
    assertEquals(first.out(), version("-Xlog:gc+metaspace::none").out());
  }

  /** Java takes no such option beside a cache, and would not begin. */
  @Test
  @Slow
  void sharingOptionsOverrideTheCache() throws Exception {
    for (String option : List.of("-Xshare:off", "-Xshare:auto -XX:SharedArchiveFile=" + dir)) {
      Result chosen = version(option);
      assertEquals(0, chosen.exitCode(), chosen::out);
      // In front of it Java says what it thinks of such an archive.
      assertTrue(chosen.out().endsWith(version("").out()), chosen::out);
    }
  }

  private static Result version(String javaOpts) throws IOException, InterruptedException {
    return Launcher.runCommand(
        Map.of("JAVA_OPTS", javaOpts), List.of(Launcher.path().toString(), "--version"));
  }

  @Test
  @Slow
  void aCacheForAnotherCollectorIsIgnoredSilently() throws Exception {
    Result plain = version("");
    Result other = version("-XX:+UseZGC");
    assertEquals(plain.out(), other.out());
    assertEquals("", other.err());
  }

  /**
   * As a copy is whose pages never reached the disk; what else the launcher finds and says is in
   * {@link LauncherCacheTest}.
   */
  @Test
  @Slow
  void aBrokerStartsDespiteACorruptCache() throws Exception {
    Path whole = Launcher.path().getParent();
    List<String> copy =
        List.of("cp", "-a", whole + "/minikafka", whole + "/quarkus-app", dir.toString());
    assertEquals(0, Launcher.runCommand(Map.of(), copy).exitCode());
    Path cache = dir.toRealPath().resolve("quarkus-app/broker.aot");
    // The launcher would not even check the cache of a moved installation.
    Path home = cache.resolveSibling("broker.aot.home");
    Files.writeString(
        home, Files.readString(home).replace(whole.toRealPath() + "/", dir.toRealPath() + "/"));
    try (FileChannel channel = FileChannel.open(cache, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate((int) (channel.size() / 2)), channel.size() / 8);
    }
    // The program of the build, which BrokerProcess puts behind it, is left out.
    List<String> copied =
        List.of("sh", "-c", "shift; exec \"$0\" \"$@\"", dir.resolve("minikafka").toString());
    try (BrokerProcess broker = BrokerProcess.startBy(copied, dir.resolve("data"))) {
      assertEquals(200, broker.status("/q/health/ready"));
      assertTrue(broker.output().startsWith("minikafka: " + cache), broker.output());
      assertEquals(143, broker.terminate(), broker.output());
    }
  }

  @Test
  @Slow
  void aCacheForOtherJarsIsIgnoredSilently() throws Exception {
    Path jar = Files.copy(APP.resolve("quarkus-run.jar"), dir.resolve("quarkus-run.jar"));
    Path app = Files.createDirectory(dir.resolve("quarkus-app"));
    Files.move(jar, app.resolve(jar.getFileName()));
    for (String part : List.of("app", "lib", "quarkus", "cli.aot", "cli.aot.sum")) {
      Files.createSymbolicLink(app.resolve(part), APP.resolve(part));
    }
    // The launcher then passes the cache on, and leaves the decision to Java.
    String jars = Files.readString(APP.resolve("cli.aot.home"));
    Files.writeString(
        app.resolve("cli.aot.home"), jars.replace(APP.toRealPath() + "/", app.toRealPath() + "/"));
    Files.setLastModifiedTime(app.resolve(jar.getFileName()), FileTime.from(Instant.EPOCH));
    Path launcher = Files.copy(Launcher.path(), dir.resolve("minikafka"));
    Result moved = Launcher.runCommand(Map.of(), List.of("sh", launcher.toString(), "--version"));
    assertEquals(version("").out(), moved.out());
    assertEquals("", moved.err());
  }
}
