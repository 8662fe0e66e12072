package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class SystemdUnitsTest {
  @Test
  void systemdAcceptsTheShippedUnits(@TempDir Path dir) throws Exception {
    List<Path> units;
    try (var files = Files.list(Path.of("deploy/systemd"))) {
      units = files.toList();
    }
    assertEquals(2, units.size());
    for (Path file : units) {
      String unit = Files.readString(file);
      // The program must exist.
      Files.writeString(dir.resolve("unit.service"), unit.replaceFirst("/opt/\\S+", "/bin/sh"));
      // Without this option, an unknown key or an invalid value is only a warning.
      Tools.run(dir, "systemd-analyze", "verify", "--recursive-errors=no", "./unit.service");
    }
  }
}
