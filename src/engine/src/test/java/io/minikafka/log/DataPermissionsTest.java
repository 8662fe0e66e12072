package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What other users may do with a data directory. Modes are octal. */
class DataPermissionsTest {
  @TempDir Path dir;

  @Test
  void aNewDirectoryGivesOthersNothingAndItsParentsFollowTheUmask() throws IOException {
    Path data = dir.resolve("parent/data");
    new LogBench(data).close();

    String usual = mode(Files.createDirectory(dir.resolve("usual")));
    assertEquals(usual, mode(dir.resolve("parent")));
    assertEquals(usual.replaceFirst(".$", "0"), mode(data));
    try (Stream<Path> paths = Files.walk(data)) {
      List<Path> created = paths.toList();
      assertNotEquals(List.of(data), created);
      for (Path path : created) {
        assertEquals('0', mode(path).charAt(2), path.toString());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"755,750", "777,770", "2775,2770", "700,700"})
  void aStartRemovesOnlyTheRightsOfOthers(String before, String after) throws IOException {
    Files.createDirectory(dir.resolve("lost+found"));
    new LogBench(dir).close();
    chmod(dir, before);

    new LogBench(dir).close();

    assertEquals(after, mode(dir));
  }

  @Test
  void inASharedDirectoryOnlyTheBrokersOwnEntriesChange() throws IOException {
    new LogBench(dir).close();
    Path topic = Files.createDirectory(dir.resolve(LogBench.ID.topicId().toString()));
    Path foreign = Files.createDirectory(dir.resolve("www"));
    Path meta = dir.resolve("meta");
    Files.createSymbolicLink(dir.resolve("quarantine"), foreign);
    for (Path path : List.of(dir, topic, meta, foreign)) {
      chmod(path, "755");
    }

    new LogBench(dir).close();

    assertEquals(
        List.of("755", "755", "750", "750"),
        List.of(mode(dir), mode(foreign), mode(topic), mode(meta)));
  }

  @Test
  void anEmptyDirectoryLikeTmpStaysOpen() throws IOException {
    chmod(dir, "1777");
    new LogBench(dir).close();
    assertEquals("1777", mode(dir));
    assertEquals('0', mode(dir.resolve("meta")).charAt(2));
  }

  private static void chmod(Path path, String mode) throws IOException {
    Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
  }

  private static String mode(Path path) throws IOException {
    return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
  }
}
