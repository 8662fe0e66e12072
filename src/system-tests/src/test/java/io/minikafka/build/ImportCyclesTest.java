package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.minikafka.suite.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * No packages import each other, directly or through others. This covers the sub-packages that
 * {@link LayerRules} does not order. It reads sources, because class files lack the imports for
 * constants and Javadoc.
 *
 * <p>No files import each other either. Within a package, no two files may use each other, apart
 * from the pairs in {@link #KNOWN_PAIRS}. Run with {@code -Dpairs=write} after removing some.
 */
class ImportCyclesTest {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+)\\.[A-Z]");

  private static final Pattern IMPORTED_FILE =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+\\.[A-Z]\\w*)");
  private static final Path KNOWN_PAIRS = Path.of("src/test-data/mutual-references.txt");

  private final MutableGraph<String> imports = GraphBuilder.directed().build();

  @Test
  void theProductHasNoCycle() throws IOException {
    for (Path file : TestSources.under("src/main/java")) {
      add(Files.readString(file));
    }
    assertTrue(imports.hasEdgeConnecting("io.minikafka.app", "io.minikafka.log"));
    assertEquals(List.of(), importsInCycles());
  }

  @Test
  void aCycleThroughAThirdPackageIsFound() {
    add("package a;\nimport a.b.B;\nimport static a.A.OWN;");
    add("package a.b;\nimport static c.C.LIMIT;");
    add("package c;\nimport a.A.Nested;\nimport d.D;");
    assertEquals(List.of("a imports a.b", "a.b imports c", "c imports a"), importsInCycles());
  }

  @Test
  void noFilesImportEachOther() throws IOException {
    for (Path file : TestSources.under("src/main/java")) {
      SourceFile source = SourceFile.read(file);
      IMPORTED_FILE
          .matcher(source.text())
          .results()
          .map(match -> match.group(1))
          .filter(to -> !to.equals(source.qualifiedName()))
          .forEach(to -> imports.putEdge(source.qualifiedName(), to));
    }
    assertTrue(Graphs.reachableNodes(imports, "io.minikafka.broker.data.Fetcher").size() > 1);
    assertEquals(List.of(), Graphs.hasCycle(imports) ? importsInCycles() : List.of());
  }

  @Test
  void noFurtherFilesOfAPackageUseEachOther() throws IOException {
    List<SourceFile> files = new ArrayList<>();
    for (Path file : TestSources.under("src/main/java")) {
      files.add(SourceFile.read(file));
    }
    List<String> pairs = mutualReferences(files);
    if ("write".equals(System.getProperty("pairs"))) {
      Files.write(KNOWN_PAIRS, pairs);
    }
    List<String> known = Files.readAllLines(KNOWN_PAIRS);
    assertEquals(List.of(), pairs.stream().filter(pair -> !known.contains(pair)).toList());
  }

  @Test
  void onlyCodeCountsAsAUse() {
    List<SourceFile> files =
        List.of(
            new SourceFile("A", "package p;\nsealed class A permits C { B b; D d; E e; }"),
            new SourceFile("B", "package p;\nclass B { int limit = A.LIMIT; }"),
            new SourceFile("C", "package p;\nclass C extends A {}"),
            new SourceFile("D", "package p;\n/** For A. */ class D { String s = \"A\"; } // A"),
            new SourceFile("E", "package p;\nimport q.A;\nclass E { A a; }"));
    assertEquals(List.of("p.A B"), mutualReferences(files));
  }

  private static List<String> mutualReferences(List<SourceFile> files) {
    Map<String, Set<String>> uses = new HashMap<>();
    files.forEach(file -> uses.put(file.qualifiedName(), file.unqualifiedTypes()));
    List<String> pairs = new ArrayList<>();
    for (SourceFile file : files) {
      String prefix = file.packageName() + ".";
      for (String other : uses.getOrDefault(file.qualifiedName(), Set.of())) {
        if (file.name().compareTo(other) < 0
            && uses.getOrDefault(prefix + other, Set.of()).contains(file.name())) {
          pairs.add(file.qualifiedName() + " " + other);
        }
      }
    }
    return pairs.stream().sorted().toList();
  }

  private record SourceFile(String name, String text) {
    /** Text blocks, strings, characters, comments, and the subtypes that a sealed type lists. */
    private static final Pattern NOT_CODE =
        Pattern.compile(
            "(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'"
                + "|//[^\\n]*|/\\*.*?\\*/|\\bpermits\\s+[A-Z][^{]*");

    private static final Pattern TYPE = Pattern.compile("(?<![\\w.])[A-Z]\\w*");
    private static final Pattern DECLARED_OR_IMPORTED =
        Pattern.compile("\\b(?:(?:class|record|interface|enum)\\s+|import [\\w.]+\\.)(\\w+)");

    static SourceFile read(Path file) throws IOException {
      return new SourceFile(
          file.getFileName().toString().replace(".java", ""), Files.readString(file));
    }

    String packageName() {
      return PACKAGE.matcher(text).results().findFirst().orElseThrow().group(1);
    }

    String qualifiedName() {
      return packageName() + "." + name;
    }

    /** The names that can only mean another file of the package, or a type of java.lang. */
    Set<String> unqualifiedTypes() {
      String code = NOT_CODE.matcher(text).replaceAll(" ");
      Set<String> types = new HashSet<>();
      TYPE.matcher(code).results().forEach(match -> types.add(match.group()));
      DECLARED_OR_IMPORTED.matcher(code).results().forEach(match -> types.remove(match.group(1)));
      return types;
    }
  }

  private void add(String source) {
    String from = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
    IMPORT
        .matcher(source)
        .results()
        .map(match -> match.group(1))
        .filter(to -> !to.equals(from))
        .forEach(to -> imports.putEdge(from, to));
  }

  private List<String> importsInCycles() {
    return imports.edges().stream()
        .filter(edge -> Graphs.reachableNodes(imports, edge.target()).contains(edge.source()))
        .map(edge -> edge.source() + " imports " + edge.target())
        .sorted()
        .toList();
  }
}
