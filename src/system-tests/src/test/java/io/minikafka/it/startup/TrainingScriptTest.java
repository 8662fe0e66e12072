package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs minikafka-train and the launcher together, with a script in the place of Java. */
@Extended
class TrainingScriptTest {
  private static final List<String> JARS =
      List.of(
          "quarkus-run.jar",
          "app/minikafka.jar",
          "quarkus/generated-bytecode.jar",
          "lib/main/io.minikafka.minikafka-engine.jar");

  private static final String JAVA =
      """
      #!/bin/sh
      for word; do
        case $word in
          "$FAIL_AT"*) echo 'the cause'; exit 1 ;;
          -XX:AOTCacheOutput=*)
            echo classes >"${word#*=}"
            # Exit as Java does. The waiting shell would report a process that the signal killed.
            trap 'exit 143' TERM
            echo 'minikafka serves: data port 0, HTTP port 0,'
            for tick in $(seq 1200); do sleep 0.1; done ;;
          -XX:AOTCache=*) [ -e "${word#*=}" ] && echo cached || echo classes >"${word#*=}" ;;
        esac
      done
      """;

  @TempDir Path dir;

  @BeforeEach
  void install() throws IOException {
    write("jre/bin/java", JAVA);
    write("jre/release", "JAVA_VERSION=\"25.0.3\"\n");
    for (String script : List.of("minikafka", "minikafka-train")) {
      write(script, Files.readString(Path.of("src/dist/launcher", script)));
    }
    for (String jar : JARS) {
      write("quarkus-app/" + jar, "old");
    }
  }

  @Test
  void aCacheIsUsedOnlyWithTheBuildThatTrainedIt() throws Exception {
    assertEquals("", run("minikafka-train", "never").err());
    for (String jar : JARS) {
      assertTrue(usesCache(), jar);
      write("quarkus-app/" + jar, "new");
      assertFalse(usesCache(), jar);
      write("quarkus-app/" + jar, "old");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-XX:AOTCacheOutput", "-XX:AOTMode=record", "-XX:AOTMode=create"})
  void failedTrainingOnlyWarns(String step) throws Exception {
    String err = run("minikafka-train", step).err();
    assertTrue(err.contains("the cause") && err.contains("warning: no AOT caches"), err);
    assertFalse(usesCache());
  }

  private boolean usesCache() throws Exception {
    Result result = run("minikafka", "never");
    assertEquals("", result.err());
    return result.out().contains("cached");
  }

  private Result run(String script, String failAt) throws Exception {
    Result result =
        Launcher.runCommand(
            Map.of("JAVA_HOME", home() + "/jre", "JAVA_OPTS", "", "FAIL_AT", failAt),
            List.of("sh", home().resolve(script).toString()));
    assertEquals(0, result.exitCode(), result::err);
    return result;
  }

  private void write(String name, String content) throws IOException {
    Path file = home().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, content);
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    assertTrue(file.toFile().setExecutable(true));
  }

  private Path home() {
    return dir.resolve("my apps");
  }
}
