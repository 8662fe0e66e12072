package io.minikafka.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the manual's own links, and those in help texts, errors, manifests and alerts. */
class LinksTest {
  private static final Path DOCS = Path.of("docs");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)\\s]+))?[^)]*\\)");
  private static final Pattern MENTION = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern INCLUDE = Pattern.compile("<include>(.+?)</include>");
  private static final Set<String> SKIPPED = Set.of("target", "node_modules", "test-data");

  private final Map<Path, List<String>> anchorsByPage = new HashMap<>();

  @Test
  void everyRelativeLinkWorksInTheRepositoryAndInTheArchive() throws IOException {
    var archived =
        matches(INCLUDE, Path.of("src/dist/assembly/assembly.xml")).stream()
            .map(include -> "glob:" + include.group(1).replaceAll("/\\*\\*$", "{,/**}"))
            .map(DOCS.getFileSystem()::getPathMatcher)
            .toList();
    List<String> dead = new ArrayList<>();
    int links = 0;
    for (Path document : documents()) {
      for (MatchResult link : matches(LINK, document)) {
        String target = link.group(1);
        if (target.contains("://")) {
          continue;
        }
        links++;
        Path file = target.isEmpty() ? document : document.resolveSibling(target).normalize();
        if (!resolves(file, link.group(2))) {
          dead.add(document + ": " + link.group());
        } else if (archived.stream().noneMatch(include -> include.matches(file))) {
          dead.add(document + ": " + link.group() + " is not in the archive");
        }
      }
    }
    assertTrue(links > 500, "only " + links + " links found");
    assertEquals("", String.join("\n", dead));
  }

  @Test
  void everyPageThatAFileNamesExists() throws IOException {
    List<String> dead = new ArrayList<>();
    int mentions = 0;
    for (Path source : filesIn("src", "deploy", "proto", ".ci", "docs", "pom.xml", "README.md")) {
      for (MatchResult mention : matches(MENTION, source)) {
        mentions++;
        if (!resolves(Path.of(mention.group(1)), mention.group(2))) {
          dead.add(source + ": " + mention.group());
        }
      }
    }
    assertTrue(mentions > 100, "only " + mentions + " mentions found");
    assertEquals("", String.join("\n", dead));
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path index = DOCS.resolve("README.md");
    List<Path> unlisted = new ArrayList<>();
    for (Path page : documents()) {
      if (page.startsWith(DOCS) && !page.equals(index)) {
        unlisted.add(page);
      }
    }
    matches(LINK, index).forEach(link -> unlisted.remove(DOCS.resolve(link.group(1))));
    assertEquals(List.of(), unlisted, "add these pages to " + index);
  }

  private boolean resolves(Path file, String anchor) throws IOException {
    return Files.exists(file) && (anchor == null || anchors(file).contains(anchor));
  }

  /** The anchors that GitHub gives the headings. A comment in a code block is not a heading. */
  private List<String> anchors(Path page) throws IOException {
    if (!anchorsByPage.containsKey(page)) {
      anchorsByPage.put(
          page,
          Files.readString(page)
              .replaceAll("(?s)```.*?```", "")
              .lines()
              .filter(line -> line.startsWith("#"))
              .map(line -> line.replaceAll("[^\\w -]", "").strip().replace(' ', '-'))
              .map(anchor -> anchor.toLowerCase(Locale.ROOT))
              .toList());
    }
    return anchorsByPage.get(page);
  }

  /** Latin-1 can decode binary files too. */
  private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
    return pattern.matcher(Files.readString(file, ISO_8859_1)).results().toList();
  }

  static List<Path> documents() throws IOException {
    return filesIn("docs", "README.md").stream()
        .filter(file -> file.toString().endsWith(".md"))
        .sorted()
        .toList();
  }

  private static List<Path> filesIn(String... roots) throws IOException {
    List<Path> files = new ArrayList<>();
    var collector =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return SKIPPED.contains(directory.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        };
    for (String root : roots) {
      Files.walkFileTree(Path.of(root), collector);
    }
    return files;
  }
}
