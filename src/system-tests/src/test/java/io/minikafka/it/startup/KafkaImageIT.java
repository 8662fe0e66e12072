package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.interop.KafkaInstallation;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Testcontainers and Quarkus Dev Services start the image target {@code kafka}. */
@Tag("image")
@Timeout(900)
@Interop
class KafkaImageIT {
  private static final String IMAGE = "localhost/minikafka-kafka:" + ProcessHandle.current().pid();
  private static final Path PROGRAM =
      Path.of("src/system-tests/programs/testcontainers/StartImage.java");

  @BeforeAll
  static void buildImage() throws Exception {
    Podman.buildOrSkip(IMAGE, "--target=kafka");
  }

  @AfterAll
  static void removeImage() throws Exception {
    Podman.removeImage(IMAGE);
  }

  @Test
  void onlyTheImageNameChanges(@TempDir Path dir) throws Exception {
    Path socket = dir.resolve("podman.sock");
    Path log = dir.resolve("podman.log");
    Process service =
        new ProcessBuilder("podman", "system", "service", "--time=300", "unix://" + socket)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      while (!Files.exists(socket)) {
        assertFalse(service.waitFor(Duration.ofMillis(20)), Files.readString(log));
      }
      List<String> command =
          KafkaInstallation.resolve(PROGRAM.resolveSibling("pom.xml"))
              .command(KafkaInstallation.FAST_START, PROGRAM.toString(), IMAGE)
              .command();
      // Both would pull an image.
      Map<String, String> environment =
          Map.of(
              "DOCKER_HOST", "unix://" + socket,
              "TESTCONTAINERS_RYUK_DISABLED", "true",
              "TESTCONTAINERS_CHECKS_DISABLE", "true");

      Result result = Launcher.runCommand(environment, command);

      assertEquals(0, result.exitCode(), result.out() + result.err());
      assertEquals(
          List.of("apache passed", "confluent passed", "quarkus passed"),
          result.out().lines().filter(line -> line.endsWith(" passed")).toList());
    } finally {
      service.destroy();
      service.waitFor();
    }
  }
}
