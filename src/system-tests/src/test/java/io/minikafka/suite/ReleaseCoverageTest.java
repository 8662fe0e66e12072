package io.minikafka.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code .ci/release} selects long tests by tag, so no test may be switched off in another way. */
class ReleaseCoverageTest {
  private static final Pattern OWN_SWITCH =
      Pattern.compile(
          "@Disabled\\b|@(En|Dis)abledIf(SystemProperty|EnvironmentVariable)"
              + "|(getBoolean|getProperty)\\(\"(chaos|interop|long)\"");

  /** By path below {@code io/minikafka}, without this package. */
  private static final Map<String, String> sources = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    for (Path file : TestSources.all()) {
      String name = file.toString().replaceFirst(".*/io/minikafka/", "");
      if (!name.startsWith("suite/")) {
        sources.put(name, Files.readString(file));
      }
    }
  }

  @Test
  void longTestsUseTheAnnotationsOfThisPackage() {
    assertEquals(
        Set.of(),
        filesWith(OWN_SWITCH.asPredicate().and(source -> !source.contains("@Measurement"))),
        "use @Chaos, @Interop, @Upgrade, @Slow or @Scaled");
  }

  @Test
  void everyLongFormIsTagged() {
    assertEquals(
        Set.of(),
        filesWith(source -> source.contains("Scale.of(") && !source.contains("@Scaled")),
        "add @Scaled");
  }

  @Test
  void tagsFitTheKindOfTest() {
    Set<String> unit = filesWith(Pattern.compile("(?m)^@(Extended|Racing)$").asPredicate());
    unit.removeIf(file -> !file.endsWith("IT.java"));
    assertEquals(Set.of(), unit, "@Extended and @Racing have no effect on an *IT");
    Set<String> process = filesWith(Pattern.compile("(?m)^@Quick$").asPredicate());
    process.removeIf(file -> !file.endsWith("Test.java"));
    assertEquals(Set.of(), process, "@Quick has no effect on a *Test");
  }

  @Test
  void onlyTestToolsSkipsForAProgramThatCiInstalls() {
    assertEquals(
        Set.of(),
        filesWith(Pattern.compile("(assume\\w+|abort)\\(.*tools\\.txt").asPredicate()),
        "use TestTools");
  }

  /** A part with several names would still pass if one of them were outdated. */
  @Test
  void everyNameInAPartMatchesATest() throws IOException {
    List<String> names = namesInParts();
    assertTrue(names.contains("SimulationTest"), names::toString);
    assertEquals(List.of(), names.stream().filter(name -> filesNamed(name).isEmpty()).toList());
  }

  /** Jazzer fuzzes one test per JVM, so no part picks up new ones. */
  @Test
  void everyFuzzerHasAPart() throws IOException {
    Set<String> fuzzers = filesWith(Pattern.compile("@Fuzz\\b").asPredicate());
    for (String name : namesInParts()) {
      if (name.contains("#")) {
        fuzzers.removeAll(filesNamed(name));
      }
    }
    assertEquals(Set.of(), fuzzers);
  }

  private static List<String> namesInParts() throws IOException {
    return Files.readAllLines(Path.of(".ci/release")).stream()
        .dropWhile(line -> !line.equals("parts='"))
        .takeWhile(line -> !line.equals("'"))
        .flatMap(line -> Stream.of(line.split("[ ,]+")).skip(2))
        .toList();
  }

  /** The name is a pattern of Failsafe, such as {@code Tls*IT} or {@code SmallPodIT#large*}. */
  private static List<String> filesNamed(String name) {
    String file = ".*/" + name.replaceFirst("#.*", "").replace("*", "\\w*") + "\\.java";
    return sources.keySet().stream()
        .filter(path -> ("/io/minikafka/" + path).matches(file))
        .toList();
  }

  private static Set<String> filesWith(Predicate<String> condition) {
    Set<String> files = new TreeSet<>(sources.keySet());
    files.removeIf(file -> !condition.test(sources.get(file)));
    return files;
  }
}
