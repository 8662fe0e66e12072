package io.minikafka.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The topic settings in docs/reference/settings.md match the code. */
class SettingTableTest {
  private static final String NO_EFFECT = "No effect.";

  @Test
  void tableInTheDocsIsTheOneInTheCode() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("docs/reference/settings.md")).stream()
            .dropWhile(line -> !line.startsWith("| Topic setting |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    List<String> coded =
        Arrays.stream(SettingKey.values())
            .filter(key -> !key.doc().equals(NO_EFFECT))
            .map(key -> "| `%s` | %s | %s |".formatted(key.key(), key.bounds(), key.doc()))
            .toList();
    assertEquals(coded, documented);
  }

  @Test
  void theOtherSettingsAreListedByName() throws IOException {
    String page = Files.readString(Path.of("docs/reference/settings.md")).replace('\n', ' ');
    assertEquals(
        Arrays.stream(SettingKey.values())
            .filter(key -> key.doc().equals(NO_EFFECT))
            .map(key -> "`" + key.key() + "`")
            .collect(Collectors.joining(", ")),
        page.replaceAll(".*Also without effect: (.*?`)\\. .*", "$1"));
  }
}
