package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that users install: the archive, and the client jar with its sources. */
class DistributionIT {
  /** {@code target/minikafka-VERSION}. */
  private static final String PREFIX = System.getProperty("it.artifact.prefix");

  @TempDir Path dir;

  @BeforeAll
  static void requireMavenBuild() {
    assumeTrue(PREFIX != null, "needs the artifacts of ./mvnw verify");
  }

  @Test
  void archiveRunsWhereverItIsUnpacked() throws Exception {
    Path home = Files.createDirectory(dir.resolve("my apps"));
    run("tar", "-xzf", PREFIX + ".tar.gz", "-C", home.toString());
    Path program = home.resolve(Path.of(PREFIX).getFileName()).resolve("bin/minikafka");
    try (var clients = Files.list(Path.of("src/clients"))) {
      for (Path file : clients.filter(Files::isRegularFile).toList()) {
        assertEquals(-1, Files.mismatch(file, program.resolveSibling("../" + file)));
      }
    }
    String link = Files.createSymbolicLink(dir.resolve("link"), program).toString();
    Path input = Files.writeString(dir.resolve("input"), "hello\n");
    // Replaces the launcher in target, which BrokerProcess passes as the first argument.
    List<String> unpacked = List.of("sh", "-c", "shift; exec \"$0\" \"$@\"", program.toString());

    try (BrokerProcess broker = BrokerProcess.startBy(unpacked, dir.resolve("data"))) {
      String address = "--broker=127.0.0.1:" + broker.port();
      run(link, "topic", "create", "t", "--admin=127.0.0.1:" + broker.httpPort());
      run(link, "produce", "t", "--file=" + input, address);
      assertEquals("hello\n", run(link, "consume", "t", address));
      assertEquals(143, broker.terminate(), broker.output());
    }
  }

  @Test
  void clientClassesTargetJava21AndHaveSources() throws Exception {
    try (JarFile jar = new JarFile(PREFIX + "-client.jar");
        JarFile sources = new JarFile(PREFIX + "-client-sources.jar")) {
      List<JarEntry> classes = jar.stream().filter(e -> e.getName().endsWith(".class")).toList();
      assertFalse(classes.isEmpty());
      for (JarEntry entry : classes) {
        byte[] bytes = jar.getInputStream(entry).readAllBytes();
        assertEquals(ClassFile.JAVA_21_VERSION, ClassFile.of().parse(bytes).majorVersion());
        String source = entry.getName().replaceFirst("[$.].*", ".java");
        assertNotNull(sources.getEntry(source), source);
      }
    }
  }

  private static String run(String... command) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), List.of(command));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }
}
