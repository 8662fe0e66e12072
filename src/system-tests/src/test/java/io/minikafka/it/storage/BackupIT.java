package io.minikafka.it.storage;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.log.file.LogFiles;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup commands on archives. */
class BackupIT {
  @TempDir Path dir;

  @Test
  void backsUpAndRestoresASecuredBroker() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "correct-horse");
    String admin = " --user admin --password-file " + password;
    String alice = " --user alice --password-file " + password;
    String[] settings = {
      "-Dminikafka.security.enabled=true", "-Dminikafka.security.admin-password-file=" + password
    };
    Path backups = Files.createDirectory(dir.resolve("backups"));
    Path file = backups.resolve("one");
    String records = ("x".repeat(999) + "\n").repeat(3000);
    try (var _ = BrokerProcess.startForCommands(dir.resolve("data"), settings)) {
      run(0, "topic create t" + admin);
      run(0, "produce t --file " + Files.writeString(dir.resolve("records"), records) + admin);
      run(0, "user create alice --new-password-file " + password + admin);
      run(0, "acl create alice --producer --topic t" + admin);

      assertTrue(
          run(1, "backup create --output json " + file + alice)
              .err()
              .contains("PERMISSION_DENIED"));
      assertEquals(0, backups.toFile().list().length);

      assertTrue(
          run(0, "backup create --output json " + file + admin)
              .out()
              .contains("\"problemCount\":0"));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      assertTrue(run(1, "backup create " + file + admin).err().contains("already exists"));
    }
    run(0, "backup verify " + file);
    run(1, "backup verify " + password);
    String steps =
        run(0, "backup restore " + file + " --data-dir " + dir.resolve("restored")).err();
    assertTrue(steps.contains("revoked access works again"), steps);
    try (var _ = BrokerProcess.startForCommands(dir.resolve("restored"), settings)) {
      assertTrue(run(0, "offsets t --output json" + admin).out().contains("\"recordCount\":3000"));
      run(0, "log verify" + admin);
      run(0, "produce t --file " + password + alice);
    }
  }

  @Test
  void anArchiveThatLacksRecordsIsRestoredOnlyIfTheLossIsAccepted() throws Exception {
    Path file = dir.resolve("corrupt.backup");
    try (var broker = EmbeddedBroker.start(dir.resolve("data"));
        var producer = broker.producer()) {
      UUID id = broker.createTopic("t", 1);
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>("t", new byte[1_000])).get();
      }
      broker.restart();
      try (var segment =
          FileChannel.open(dir.resolve("data/" + id + "/0/" + LogFiles.logName(0)), WRITE)) {
        segment.write(ByteBuffer.wrap(new byte[] {1}), 1_500);
      }
      Files.write(file, broker.archive());
    }
    Path restored = dir.resolve("restored");
    String restore = "backup restore " + file + " --data-dir " + restored;

    Launcher.Result refused = run(1, restore);
    assertTrue(refused.out().startsWith("t-0: offsets 1 to 1 are corrupt"), refused::out);
    assertTrue(refused.err().contains("add --accept-loss"), refused::err);
    assertArrayEquals(new String[0], restored.toFile().list());

    Launcher.Result checked = run(1, "backup verify " + file);
    assertFalse(checked.out().contains("Verified"), checked::out);
    assertTrue(checked.err().contains("--accept-loss"), checked::err);

    assertTrue(run(0, restore + " --accept-loss").out().contains("; 1 problem"));
    try (var broker = EmbeddedBroker.start(restored)) {
      assertInstanceOf(Result.Done.class, broker.controls().topics().describe("t"));
    }
  }

  private static Launcher.Result run(int exitCode, String line) throws Exception {
    Launcher.Result result = WarmCommands.run(line.split(" "));
    assertEquals(exitCode, result.exitCode(), result::err);
    return result;
  }
}
