package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts find the real JDK when java is macOS's stub or a version manager's shim. */
@ParameterizedClass
@CsvSource({"usr/bin, false", "usr/bin, true", "shims, false"})
@Extended
class JavaDiscoveryTest {
  @Parameter(0)
  String stubDirectory;

  @Parameter(1)
  boolean javaHomeIsUsr;

  @TempDir Path dir;

  @BeforeEach
  void installJdkAndStub() throws IOException {
    script("real jdk/bin/java", "echo real java");
    script("real jdk/bin/javac", "");
    Files.writeString(dir.resolve("real jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    script(stubDirectory + "/javac", "");
    // With JAVA_HOME=/usr the real stub executes itself forever. This one fails instead.
    script(
        stubDirectory + "/java",
        """
        [ "$JAVA_HOME/bin/java" != "$0" ] || exit 1
        [ "$1" != -XshowSettings:properties ] || echo '    java.home = %s/real jdk' >&2
        echo 'openjdk version "25.0.1"' >&2
        """
            .formatted(dir));
  }

  @Test
  void mvnwExportsTheRealJdk() throws Exception {
    script(
        "maven/bin/mvn",
        "case $* in *-v) echo Apache Maven 3.10.0 ;; *) echo \"$JAVA_HOME\" ;; esac");

    assertEquals(dir + "/real jdk\n", run(Path.of("mvnw")));
  }

  @Test
  void launcherRunsTheRealJava() throws Exception {
    Path launcher = Files.copy(Path.of("src/dist/launcher/minikafka"), dir.resolve("minikafka"));
    Files.createFile(Files.createDirectory(dir.resolve("quarkus-app")).resolve("quarkus-run.jar"));

    assertEquals("real java\n", run(launcher));
  }

  private String run(Path script) throws Exception {
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME", javaHomeIsUsr ? dir + "/usr" : "",
            "MVNW_MAVEN_HOME", dir + "/maven",
            "PATH", dir.resolve(stubDirectory) + ":" + System.getenv("PATH"));
    Launcher.Result result = Launcher.runCommand(environment, List.of("sh", script.toString()));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private void script(String name, String body) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
