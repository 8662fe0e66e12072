package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whether the launcher gives Java a cache or says what is wrong with it, of the broker and of other
 * commands. Java itself, which would crash in a bad one, is played by a script that prints what it
 * is given.
 */
@ParameterizedClass
@CsvSource({"broker, serve", "cli, topic list", "cli, --version"})
@Extended
class LauncherCacheTest {
  private static final Path LAUNCHER = Path.of("src/dist/launcher/minikafka").toAbsolutePath();
  private static final String OTHER = "does not match the checksum in %s.sum";
  private static final String NO_FILE = "is not a regular file";
  private static final String NONE = "has no readable checksum beside it (%s.sum)";

  private final String words;
  private final String name;

  @TempDir Path dir;
  private Path cache = Path.of("");
  private Path sum = Path.of("");

  LauncherCacheTest(String trained, String words) {
    this.name = trained + ".aot";
    this.words = words;
  }

  @BeforeEach
  void packageOne() throws Exception {
    Path java = Files.createDirectories(dir.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertEquals(0, shell("chmod +x " + java).exitCode());
    Files.writeString(dir.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.copy(LAUNCHER, dir.resolve("minikafka"));
    Path app = Files.createDirectory(dir.resolve("quarkus-app")).toRealPath();
    Files.createFile(app.resolve("quarkus-run.jar"));
    cache = app.resolve(name);
    sum = app.resolve(name + ".sum");
    byte[] bytes = new byte[100_000];
    new Random(7).nextBytes(bytes);
    Files.write(cache, bytes);
    assertEquals(0, shell("cksum <%s >%s".formatted(cache, sum)).exitCode());
    assertEquals(0, shell("cksum %s/*.jar >%s.home".formatted(app, cache)).exitCode());
  }

  @Test
  void anIntactCacheIsPassedToJava() throws Exception {
    Result result = launch("");
    assertEquals(List.of("-XX:AOTCache=" + cache), given(result));
    assertEquals("", result.err());
  }

  @Test
  void isLeftOutAfterTheInstallationHasMoved() throws Exception {
    shell("cd %s && mkdir b && cp -a minikafka quarkus-app b".formatted(dir));
    Result result = shell("sh %s/b/minikafka %s".formatted(dir, words));
    assertEquals(0, result.exitCode(), result::err);
    assertEquals(List.of(), given(result));
  }

  @Test
  void isLeftOutIfAnEarlierReleaseTrainedIt() throws Exception {
    Path home = Files.writeString(cache.resolveSibling(name + ".home"), dir.toRealPath() + "\n");
    assertEquals(List.of(), given(launch("")));
    Files.delete(home);
    assertEquals(List.of(), given(launch("")));
  }

  @Test
  void cachedMachineCodeIsDisabled() throws Exception {
    assertTrue(launch("").out().lines().anyMatch("-XX:-AOTAdapterCaching"::equals));
  }

  @Test
  void aMissingCacheIsIgnoredSilently() throws Exception {
    Files.delete(cache);
    Result result = launch("");
    assertEquals(List.of(), given(result));
    assertEquals("", result.err());
  }

  @Test
  void isLeftOutIfOneBitIsFlipped() throws Exception {
    for (long position : new long[] {0, 1, 30_000, 97_000, 99_999}) {
      flip(position);
      assertLeftOut(OTHER);
      flip(position);
    }
    assertEquals(1, given(launch("")).size());
  }

  @Test
  void isLeftOutIfItIsTruncated() throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(cache.toFile(), "rw")) {
      file.setLength(file.length() - 4096);
    }
    assertLeftOut(OTHER);
    Files.write(cache, new byte[0]);
    assertLeftOut(OTHER);
  }

  @Test
  void isLeftOutWithoutItsChecksum() throws Exception {
    Files.write(sum, new byte[0]);
    assertLeftOut(NONE);
    Files.delete(sum);
    assertLeftOut(NONE);
  }

  /** To open a pipe lasts until somebody writes into it, and to read /dev/zero for ever. */
  @Test
  void isLeftOutIfItIsNotARegularFile() throws Exception {
    replace(sum, "mkfifo");
    assertLeftOut(NONE);
    replace(cache, "mkfifo");
    assertLeftOut(NO_FILE);
    replace(cache, "ln -s /dev/zero");
    assertLeftOut(NO_FILE);
    replace(cache, "mkdir");
    assertLeftOut(NO_FILE);
  }

  @Test
  void isLeftOutEvenIfStandardErrorIsClosed() throws Exception {
    Files.delete(sum);
    Result result = launch("2>&-");
    assertEquals(0, result.exitCode());
    assertEquals(List.of(), given(result));
  }

  private void assertLeftOut(String reason) throws Exception {
    Result result = launch("");
    assertEquals(0, result.exitCode(), result::err);
    assertEquals(List.of(), given(result));
    assertEquals(
        "minikafka: %s %s; starting without it, which takes longer: %s\n"
            .formatted(cache, reason.formatted(name), "run minikafka-train to rebuild it"),
        result.err());
  }

  private static List<String> given(Result result) {
    List<String> options = new ArrayList<>(result.out().lines().toList());
    options.removeIf(option -> !option.startsWith("-XX:AOTCache="));
    return options;
  }

  /** Puts what a command makes in the place of a file. */
  private void replace(Path path, String command) throws Exception {
    assertEquals(0, shell("rm -f %s; %s %s".formatted(path, command, path)).exitCode());
  }

  private void flip(long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(cache.toFile(), "rw")) {
      file.seek(position);
      int value = file.read();
      file.seek(position);
      file.write(value ^ 0x10);
    }
  }

  private Result launch(String redirection) throws IOException, InterruptedException {
    return shell("sh %s/minikafka %s %s".formatted(dir, words, redirection));
  }

  private Result shell(String line) throws IOException, InterruptedException {
    String java = dir.resolve("jdk").toString();
    return Launcher.runCommand(
        Map.of("JAVA_HOME", java, "JAVA_OPTS", ""), List.of("sh", "-c", line));
  }
}
