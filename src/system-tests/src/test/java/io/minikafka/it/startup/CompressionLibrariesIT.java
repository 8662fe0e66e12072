package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.CommandLineRig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A library that is unpacked at run time would not load with a read-only root and a noexec /tmp.
 */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class CompressionLibrariesIT {
  @Test
  void nativeCodeIsLoadedFromTheInstallation(@TempDir Path dir) throws Exception {
    try (CommandLineRig rig = new CommandLineRig(dir);
        KafkaWire wire = new KafkaWire(rig.broker().port())) {
      rig.ok("topic", "create", "t");
      for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
        var request =
            new DataRequests("t", Uuid.ZERO_UUID)
                .produce(-1, DataRequests.batch(codec, "a".repeat(500)));
        assertEquals(0, DataRequests.produced(wire.call(request, 9), 0).errorCode(), codec);
      }

      String maps = Files.readString(Path.of("/proc/" + rig.broker().pid() + "/maps"));
      for (String library : List.of("libsnappyjava.so", "liblz4-java.so", "libzstd-jni.so")) {
        assertTrue(
            maps.lines()
                .anyMatch(line -> line.contains("/quarkus-app/native/") && line.endsWith(library)),
            library);
      }
    }
  }
}
