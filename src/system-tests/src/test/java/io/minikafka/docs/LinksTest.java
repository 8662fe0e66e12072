package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every relative link in the manual works, both in the repository and in the archive. */
class LinksTest {
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)\\s]+))?[^)]*\\)");
  private static final Pattern INCLUDE = Pattern.compile("<include>(.+?)(?:/\\*\\*)?</include>");

  @Test
  void everyRelativeLinkLeadsSomewhere() throws IOException {
    List<String> archived =
        INCLUDE
            .matcher(Files.readString(Path.of("src/dist/assembly/assembly.xml")))
            .results()
            .map(include -> include.group(1))
            .toList();
    List<String> dead = new ArrayList<>();
    int links = 0;
    for (Path document : documents()) {
      for (MatchResult link : LINK.matcher(Files.readString(document)).results().toList()) {
        String target = link.group(1);
        if (target.contains("://")) {
          continue;
        }
        links++;
        Path file = target.isEmpty() ? document : document.resolveSibling(target);
        if (!Files.exists(file) || (link.group(2) != null && !hasHeading(file, link.group(2)))) {
          dead.add(document + ": " + link.group());
        } else if (archived.stream().noneMatch(file.normalize()::startsWith)) {
          dead.add(document + ": " + link.group() + " is not in the archive");
        }
      }
    }
    assertTrue(links > 5, "only " + links + " links found");
    assertEquals(List.of(), dead);
  }

  private static boolean hasHeading(Path file, String anchor) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.replaceAll("[^\\w -]", "").strip().replace(' ', '-'))
        .anyMatch(anchor::equalsIgnoreCase);
  }

  static List<Path> documents() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("docs"))) {
      List<Path> documents =
          new ArrayList<>(files.filter(file -> file.toString().endsWith(".md")).toList());
      documents.add(Path.of("README.md"));
      return documents;
    }
  }
}
