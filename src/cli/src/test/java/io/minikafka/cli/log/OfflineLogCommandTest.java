package io.minikafka.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cli.command.Failures;
import io.minikafka.log.RecoveryRig;
import io.minikafka.log.UnforcedDisk;
import io.minikafka.log.WrittenLog;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.ObjectRange;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class OfflineLogCommandTest {
  @TempDir Path data;

  private static List<String> run(int status, String command, Path directory) {
    StringWriter text = new StringWriter();
    CommandLine line =
        Failures.toldBy(new CommandLine(new LogCommand()))
            .setOut(new PrintWriter(text, true))
            .setErr(new PrintWriter(text, true));
    assertEquals(status, line.execute(command, directory.toString()), text::toString);
    return text.toString().lines().toList();
  }

  @Test
  void dumpListsEveryBatchOfADataTopicOrPartitionDirectory() throws IOException {
    WrittenLog log = new WrittenLog(data);
    log.fill(3).roll().fill(2);
    List<String> lines = run(0, "dump", data);

    assertEquals(6, lines.size());
    assertTrue(
        lines
            .getFirst()
            .contains("segment 0 position 0: batch, offsets 0 to " + (log.batch(0).next() - 1)),
        lines::toString);
    assertEquals(lines, run(0, "dump", log.directory));
    assertEquals(lines, run(0, "dump", log.directory.resolve("..")));
    assertEquals(List.of(lines.getLast()), run(0, "check", data));
  }

  @Test
  void checkReportsCorruptionAndChangesNothing() throws IOException {
    RecoveryRig rig = new RecoveryRig(data, new UnforcedDisk());
    WrittenLog log = new WrittenLog(data);
    log.fill(3);
    rig.flip(log.file(0), log.batch(1).end() - 1, 2);
    var before = rig.image();

    List<String> lines = run(1, "check", data);

    assertTrue(
        lines.getFirst().contains("corrupt, offsets " + log.batch(1).base()), lines::toString);
    assertTrue(lines.get(1).endsWith("1 finding"), lines::toString);
    assertEquals(before, rig.image());
  }

  @Test
  void remoteSegmentsAreListedAndNotCountedAsChecked() throws IOException {
    WrittenLog log = new WrittenLog(data);
    log.fill(3).roll().fill(2).roll().fill(1);
    UUID id = new UUID(1, 2);
    long end = log.batch(3).base();
    var segment = new RemoteSegment(id, 0, end, 500, 1, new ObjectRange(id, 500, 90, 0), 0, 0, 0);
    new RemoteManifest(1, List.of(segment)).write(new UnforcedDisk(), log.directory);

    List<String> lines = run(0, "dump", data);
    assertEquals(6, lines.size());
    assertTrue(
        lines.getFirst().endsWith("500 bytes, in the bucket under data/" + id), lines::toString);
    assertTrue(lines.get(4).startsWith("500 bytes in the bucket not checked"), lines::toString);

    Files.delete(LogFiles.log(log.directory, end));
    assertTrue(run(1, "check", data).getFirst().contains("records are missing"));
    Files.writeString(LogFiles.remote(log.directory), "not a list of segments");
    assertTrue(run(1, "check", data).getFirst().contains("remote is corrupt"));
  }

  @Test
  void aWrongDirectoryIsAnError() {
    assertTrue(run(1, "check", data).getFirst().contains("no partition logs"));
    assertTrue(run(1, "dump", data.resolve("missing")).getFirst().contains("no such file"));
  }
}
