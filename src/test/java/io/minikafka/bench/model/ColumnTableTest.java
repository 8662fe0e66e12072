package io.minikafka.bench.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** docs/BENCHMARKS.md says what the columns mean. */
class ColumnTableTest {
  @Test
  void documentedColumnsMatchTheCodeInOrder() throws IOException {
    List<String> titles = Arrays.stream(Column.values()).map(Column::title).toList();
    List<String> documented = new ArrayList<>();
    String table = Files.readString(Path.of("docs/BENCHMARKS.md")).split("## Columns", 2)[1];
    for (String line : table.lines().filter(row -> row.startsWith("| `")).toList()) {
      for (String name : line.substring(2, line.indexOf(" | ")).split(", ", -1)) {
        String pattern = name.replace("`", "").replace("*", ".*");
        List<String> matches = titles.stream().filter(title -> title.matches(pattern)).toList();
        documented.addAll(matches.isEmpty() ? List.of(name) : matches);
      }
    }
    assertEquals(titles, documented);
  }
}
