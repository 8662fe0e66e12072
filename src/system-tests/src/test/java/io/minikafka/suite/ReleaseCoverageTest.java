package io.minikafka.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code .ci/release} selects long tests by tag, so no test may be switched off in another way. */
class ReleaseCoverageTest {
  private static final Pattern OWN_SWITCH =
      Pattern.compile(
          "@(En|Dis)abledIf(SystemProperty|EnvironmentVariable)"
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
        Set.of(
            // Jazzer fuzzes one test per JVM, so each has a part of its own.
            "frontend/kafka/RequestFuzzTest.java",
            "kafkabatch/BatchFuzzTest.java",
            // Measurements.
            "it/smallpod/ScheduleRateIT.java",
            "it/smallpod/SearchRateIT.java"),
        filesWith(OWN_SWITCH.asPredicate()),
        "use @Chaos, @Interop, @Upgrade, @Slow or @Scaled");
  }

  @Test
  void everyLongFormIsTagged() {
    assertEquals(
        Set.of(),
        filesWith(source -> source.contains("Scale.of(") && !source.contains("@Scaled")),
        "add @Scaled");
  }

  private static Set<String> filesWith(Predicate<String> condition) {
    Set<String> files = new TreeSet<>(sources.keySet());
    files.removeIf(file -> !condition.test(sources.get(file)));
    return files;
  }
}
