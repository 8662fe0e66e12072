package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every invariant of docs/internals/invariants.md is held by a test that exists. */
class InvariantsTest {
  private static final Pattern ROW = Pattern.compile("\\| I(\\d+) \\|.*\\|(.*)\\|");
  private static final Pattern HOLDER = Pattern.compile("`(\\w+)(?:#(\\w+))?`");

  @Test
  void everyInvariantIsHeldByTestsThatExist() throws IOException {
    Map<String, List<Path>> tests = tests();
    List<String> missing = new ArrayList<>();
    List<Integer> numbers = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("docs/internals/invariants.md"))) {
      Matcher row = ROW.matcher(line);
      if (!row.matches()) {
        continue;
      }
      numbers.add(Integer.valueOf(row.group(1)));
      List<String> holders =
          HOLDER.matcher(row.group(2)).results().map(found -> found.group()).toList();
      assertTrue(!holders.isEmpty(), line);
      for (String holder : holders) {
        if (!exists(holder, tests)) {
          missing.add("I" + row.group(1) + ": " + holder);
        }
      }
    }
    assertTrue(!numbers.isEmpty(), "no invariants found");
    assertEquals(
        IntStream.rangeClosed(1, numbers.size()).boxed().toList(),
        numbers.stream().sorted().toList(),
        "each number is used once");
    assertEquals(List.of(), missing);
  }

  private static boolean exists(String holder, Map<String, List<Path>> tests) throws IOException {
    Matcher name = HOLDER.matcher(holder);
    if (!name.matches()) {
      return false;
    }
    // Several packages can have a test of this name.
    for (Path file : tests.getOrDefault(name.group(1), List.of())) {
      if (name.group(2) == null || Files.readString(file).contains("void " + name.group(2) + "(")) {
        return true;
      }
    }
    return false;
  }

  private static Map<String, List<Path>> tests() throws IOException {
    try (Stream<Path> files = TestSources.all().stream()) {
      return files
          .filter(file -> file.toString().endsWith("Test.java"))
          .collect(
              Collectors.groupingBy(file -> file.getFileName().toString().replace(".java", "")));
    }
  }
}
