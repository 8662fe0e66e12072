package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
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
  void eachLibraryThatCannotLoadIsReportedOnceWithItsCause(@TempDir Path dir) throws Exception {
    Path broken = Files.createDirectory(dir.resolve("broken"));
    Files.createFile(broken.resolve("libsnappyjava.so"));
    // lz4 would unpack its own copy for a known architecture.
    String options =
        "JAVA_OPTS=-Dorg.xerial.snappy.lib.path=%1$s -DZstdNativePath=%1$s/libzstd-jni.so -Djava.library.path=%1$s -Dos.arch=unknown"
            .formatted(broken);
    try (var broker = BrokerProcess.startBy(List.of("env", options), dir.resolve("data"));
        KafkaWire wire = new KafkaWire(broker.port())) {
      assertEquals(
          0,
          Launcher.run("topic", "create", "t", "--admin=127.0.0.1:" + broker.httpPort())
              .exitCode());
      for (String codec : List.of("snappy", "zstd", "lz4", "snappy", "zstd", "lz4")) {
        Errors expected = codec.equals("lz4") ? Errors.NONE : Errors.UNSUPPORTED_COMPRESSION_TYPE;
        assertEquals(expected.code(), produce(wire, codec), codec);
      }
      assertEquals(143, broker.terminate());
      assertLinesMatch(
          List.of(
              ".*WARN.* snappy, so its batches are refused: .*broken/libsnappyjava.so.*",
              ".*WARN.* zstd, so its batches are refused: .*broken/libzstd-jni.so.*",
              ".*WARN.* lz4, so slower Java code is used: .*unknown/liblz4-java.so.*"),
          broker.output().lines().filter(line -> line.contains("native library of")).toList());
    }
  }

  @Test
  void nativeCodeIsLoadedFromTheInstallation(@TempDir Path dir) throws Exception {
    try (CommandLineRig rig = new CommandLineRig(dir);
        KafkaWire wire = new KafkaWire(rig.broker().port())) {
      rig.ok("topic", "create", "t");
      for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
        assertEquals(0, produce(wire, codec), codec);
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

  private static short produce(KafkaWire wire, String codec) throws Exception {
    var request =
        new DataRequests("t", Uuid.ZERO_UUID)
            .produce(-1, DataRequests.batch(codec, "a".repeat(500)));
    return DataRequests.produced(wire.call(request, 9), 0).errorCode();
  }
}
