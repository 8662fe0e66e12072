package io.minikafka.golden;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The examples in the documents are the golden bytes that the tests of the code use. */
class GoldenFilesTest {
  private static final Path FORMAT = Path.of("docs/internals/storage-format.md");
  private static final Path PROTOCOL = Path.of("docs/internals/native-protocol.md");
  private static final Pattern LINK = Pattern.compile("/golden/([\\w-]+)\\.hex\\)");

  @Test
  void examplesInDocumentsAreGoldenBytes() throws IOException {
    Map<String, byte[]> golden = HexText.allGolden();
    for (Path document : new Path[] {FORMAT, PROTOCOL}) {
      HexText.blocks(Files.readString(document))
          .forEach((name, bytes) -> {
            assertTrue(golden.containsKey(name), document + " shows an unknown " + name);
            assertArrayEquals(golden.get(name), bytes, document + " " + name);
          });
    }
  }

  @Test
  void theDocumentsShowOrLinkEverythingButTheListsOfErrors() throws IOException {
    TreeSet<String> shown = new TreeSet<>();
    for (Path document : new Path[] {FORMAT, PROTOCOL}) {
      String text = Files.readString(document);
      shown.addAll(HexText.blocks(text).keySet());
      LINK.matcher(text).results().forEach(link -> shown.add(link.group(1)));
    }
    TreeSet<String> golden = new TreeSet<>(HexText.allGolden().keySet());
    golden.removeIf(name -> name.endsWith("-errors"));
    assertEquals(golden, shown);
  }

  /** A golden file that no test reads proves nothing. */
  @Test
  void everyGoldenFileIsReadByATest() throws IOException {
    StringBuilder tests = new StringBuilder();
    try (Stream<Path> files = TestSources.all().stream()) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        tests.append(Files.readString(file));
      }
    }
    for (String name : HexText.allGolden().keySet()) {
      boolean isFrame = name.matches("v\\d-[a-z-]+-(request|response)");
      assertTrue(isFrame || tests.indexOf('"' + name + '"') >= 0, name + " is read by no test");
    }
  }
}
