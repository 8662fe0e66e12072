package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher with a script in the place of Java, which prints a system error. */
@Extended
class LauncherLanguageTest {
  private static final String ENGLISH = "No such file or directory";

  @TempDir Path dir;

  @Test
  void systemErrorsAreNotTranslated() throws Exception {
    Path java = Files.createDirectory(dir.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nexec cat \"$0.missing\"\n");
    assertTrue(java.toFile().setExecutable(true));
    Files.writeString(dir.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.createFile(Files.createDirectory(dir.resolve("quarkus-app")).resolve("quarkus-run.jar"));
    Path launcher = Files.copy(Path.of("src/dist/launcher/minikafka"), dir.resolve("minikafka"));
    assumeFalse(errorInGerman(java).contains(ENGLISH), "needs the German messages of glibc");

    String error = errorInGerman(launcher);

    assertTrue(error.contains(ENGLISH), error);
  }

  private String errorInGerman(Path script) throws Exception {
    var environment = Map.of("JAVA_HOME", dir.toString(), "LC_ALL", "C.UTF-8", "LANGUAGE", "de");
    return Launcher.runCommand(environment, List.of("sh", script.toString())).err();
  }
}
