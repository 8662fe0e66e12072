package io.minikafka.bench.output;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats rows as lines of CSV or JSON. A CSV line has every column, including empty ones.
 * Stateless.
 */
public final class RowFormat {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  private static final CsvMapper CSV =
      new CsvMapper().enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING);

  private RowFormat() {}

  static String csvHead() {
    return Arrays.stream(Column.values()).map(Column::title).collect(Collectors.joining(","));
  }

  /** Always one line, so that a row truncated by a killed run cannot affect the next. */
  static String csv(Row row) throws IOException {
    Stream<String> cells =
        Arrays.stream(Column.values()).map(column -> row.text(column).replaceAll("[\\r\\n]+", " "));
    return CSV.writer(CsvSchema.emptySchema().withLineSeparator(""))
        .writeValueAsString(cells.toList());
  }

  public static String json(Row row) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    for (Column column : Column.values()) {
      if (row.number(column).isPresent()) {
        json.putRawValue(column.title(), new RawValue(row.text(column)));
      } else if (!row.text(column).isEmpty()) {
        json.put(column.title(), row.text(column));
      }
    }
    return json.toString();
  }

  /**
   * Parses a CSV line with the given header. Columns that this build does not know are ignored.
   *
   * @throws IllegalArgumentException if the line and the header have different numbers of cells
   */
  static Row parse(List<String> head, String line) {
    List<String> cells = cells(line);
    if (cells.size() != head.size()) {
      throw new IllegalArgumentException(
          "row has %d fields, header has %d".formatted(cells.size(), head.size()));
    }
    Row.Builder row = Row.builder();
    for (int i = 0; i < cells.size(); i++) {
      String text = cells.get(i);
      if (!text.isEmpty()) {
        Column.of(head.get(i))
            .ifPresent(
                column -> row.cell(column, new Row.Cell(text, NUMBER.matcher(text).matches())));
      }
    }
    return row.build();
  }

  /** Empty if the line is blank or was truncated inside quotes. */
  static List<String> cells(String line) {
    try {
      return List.of(CSV.readValue(line, String[].class));
    } catch (IOException e) {
      return List.of();
    }
  }
}
