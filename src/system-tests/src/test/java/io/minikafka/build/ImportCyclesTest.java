package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.minikafka.suite.Extended;
import io.minikafka.suite.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * No packages import each other, directly or through others. This covers the sub-packages that
 * {@link LayerRules} does not order. It reads sources, because class files lack the imports for
 * constants and Javadoc.
 *
 * <p>No files import each other either.
 */
@Extended
class ImportCyclesTest {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+)\\.[A-Z]");

  private static final Pattern IMPORTED_FILE =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+\\.[A-Z]\\w*)");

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
      String source = Files.readString(file);
      String from = packageOf(source) + "." + file.getFileName().toString().replace(".java", "");
      IMPORTED_FILE
          .matcher(source)
          .results()
          .map(match -> match.group(1))
          .filter(to -> !to.equals(from))
          .forEach(to -> imports.putEdge(from, to));
    }
    assertTrue(Graphs.reachableNodes(imports, "io.minikafka.broker.fetch.Fetcher").size() > 1);
    assertEquals(List.of(), Graphs.hasCycle(imports) ? importsInCycles() : List.of());
  }

  private static String packageOf(String source) {
    return PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
  }

  private void add(String source) {
    String from = packageOf(source);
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
