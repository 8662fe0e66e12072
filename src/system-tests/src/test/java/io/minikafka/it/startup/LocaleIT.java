package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.disk.Utf8Paths;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.PersianNames;
import io.minikafka.log.file.LogFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the broker and commands with Persian digits, and with ASCII as the locale's charset. */
class LocaleIT {
  private static final List<String> LOCALE =
      List.of(
          "env",
          "LC_ALL=not_INSTALLED",
          "JAVA_OPTS=-XX:TieredStopAtLevel=1 -Duser.language=fa -Duser.country=IR");

  @Test
  void theLocaleChangesNoNameAndNoOutput(@TempDir Path dir) throws Exception {
    Path data = dir.resolve("data");
    Path input = Files.writeString(dir.resolve("input"), "Müller\n");
    try (var broker = BrokerProcess.startBy(LOCALE, data)) {
      run(broker, "topic", "create", "t");
      run(broker, "produce", "t", "--file=" + input);
      broker.kill();
    }
    Disk disk = new LocalDisk();
    for (OfflineLog.Location log : OfflineLog.find(disk, data)) {
      Path partition = LogFiles.partition(data, log.id());
      assertTrue(disk.list(partition).stream().allMatch(Utf8Paths::isAscii));
      PersianNames.renameAll(disk, partition);
      Files.createFile(Utf8Paths.resolve(partition, PersianNames.of("notes-1")));
    }
    Path links = Files.createDirectory(LogFiles.backupLinks(data));
    Files.createFile(Utf8Paths.resolve(links, PersianNames.of("0.log")));

    try (var broker = BrokerProcess.startBy(LOCALE, data)) {
      String tail = run(broker, "log", "tail", "t", "0");
      assertTrue(tail.contains("Müller"), tail);
      String info = run(broker, "broker", "info");
      assertTrue(info.contains(", 0 offline"), info);
      assertFalse(Files.exists(links));
    }
  }

  private static String run(BrokerProcess broker, String... words) throws Exception {
    Launcher.Result result =
        Launcher.runCommand(
            Map.of(
                "MINIKAFKA_BROKER", "127.0.0.1:" + broker.port(),
                "MINIKAFKA_ADMIN", "127.0.0.1:" + broker.httpPort()),
            Stream.of(LOCALE, List.of(Launcher.path().toString()), List.of(words))
                .flatMap(List::stream)
                .toList());
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }
}
