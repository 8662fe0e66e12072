package io.minikafka.cli.group;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.minikafka.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a table of offsets, separated by commas, semicolons, tabs, bars or spaces. Without a
 * header the columns are those of Kafka's export: {@code [group,]topic,partition,offset}. A header
 * allows any order, extra columns and a title above it. {@code #} starts a comment.
 */
final class OffsetTable {
  private static final CsvFactory CSV = new CsvFactory().enable(CsvParser.Feature.TRIM_SPACES);
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"");
  private static final List<String> KAFKA_COLUMNS =
      List.of("group", "topic", "partition", "offset");

  /** In order of precedence. */
  private static final List<String> OFFSET_COLUMNS =
      List.of("newoffset", "new", "offset", "committedoffset", "committed", "currentoffset");

  private static final List<String> PLAN_COLUMNS =
      List.of("topic", "partition", "old", "new", "replayed", "skipped", "clamped");

  /** The lines below a plan's rows are sentences. No row has three words in sequence. */
  private static final Pattern PLAN_NOTE = Pattern.compile("[^#]*?[a-z] [a-z]+ [a-z]");

  private static final Pattern PLAN_CLAMP = Pattern.compile("\\bto (start|end)\\b");

  private final OffsetFile.RowSink rows;
  private List<String> header = List.of();
  private OffsetFile.@Nullable Row firstRow;

  private OffsetTable(OffsetFile.RowSink rows) {
    this.rows = rows;
  }

  static void parse(String name, String text, OffsetFile.RowSink rows) throws IOException {
    OffsetTable table = new OffsetTable(rows);
    String firstError = null;
    int number = 0;
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next();
      number++;
      boolean inPlan = table.header.equals(PLAN_COLUMNS);
      if ((number == 1 && line.matches("sep=."))
          || (inPlan && PLAN_NOTE.matcher(line).lookingAt())) {
        continue;
      }
      try {
        List<String> cells = split(inPlan ? PLAN_CLAMP.matcher(line).replaceAll("$1") : line);
        List<String> names = cells.stream().map(OffsetTable::columnName).toList();
        if (names.contains("topic") && names.contains("partition")) {
          if (table.header.isEmpty() && table.firstRow == null) {
            firstError = null; // The lines so far were a title.
          }
          table.header = names;
        } else if (!cells.stream().allMatch(String::isEmpty)) {
          table.add(cells, line);
        }
      } catch (IllegalArgumentException e) {
        if (firstError == null) {
          firstError = "%s, line %d: %s".formatted(name, number, e.getMessage());
        }
      }
    }
    if (firstError != null) {
      boolean printed = text.contains("PARTITION  ");
      throw new IOException(
          firstError + (printed ? "; save a command's output with --output json" : ""));
    }
  }

  private static String columnName(String cell) {
    return cell.toLowerCase(Locale.ROOT)
        .replaceAll("[ _-]", "")
        .replaceAll("^consumer|(id|name)$", "");
  }

  private void add(List<String> cells, String line) throws IOException {
    List<String> columns = header;
    if (header.isEmpty()) {
      cells.removeIf(String::isEmpty);
      // The first row decides, so that "orders,0,1,234" is not taken for a row with a group.
      boolean hasGroup = firstRow == null ? cells.size() == 4 : !firstRow.group().isEmpty();
      columns = KAFKA_COLUMNS.subList(hasGroup ? 0 : 1, 4);
    }
    if ((header.isEmpty() && cells.size() < columns.size())
        || !cells.stream().skip(columns.size()).allMatch(String::isEmpty)) {
      throw new IllegalArgumentException(
          "'%.60s' is not '%s'".formatted(line.strip(), String.join(" ", columns)));
    }
    String group = columns.contains("group") ? cell(cells, columns, "group") : "";
    TopicPartition partition =
        OffsetFile.partition(cell(cells, columns, "topic"), cell(cells, columns, "partition"));
    String column = OFFSET_COLUMNS.stream().filter(columns::contains).findFirst().orElse("offset");
    String offset = cell(cells, columns, column);
    var row =
        new OffsetFile.Row(
            group,
            partition,
            offset.equals("-") ? null : OffsetFile.offset(partition, "offset", offset));
    firstRow = firstRow == null ? row : firstRow;
    rows.add(row);
  }

  private static String cell(List<String> cells, List<String> columns, String name) {
    int index = columns.indexOf(name);
    if (index != columns.lastIndexOf(name)) {
      throw new IllegalArgumentException("the header has two '%s' columns".formatted(name));
    }
    if (index < 0 || index >= cells.size() || cells.get(index).isEmpty()) {
      throw new IllegalArgumentException("no value in column '%s'".formatted(name));
    }
    return cells.get(index);
  }

  /** Detects the separator line by line, because files typed by hand mix them. */
  private static List<String> split(String line) throws IOException {
    String masked = QUOTED.matcher(line).replaceAll(quoted -> "q".repeat(quoted.group().length()));
    int end = (masked + "#").indexOf('#');
    String content = line.substring(0, end).replace('\u00a0', ' ');
    for (char separator : new char[] {';', '|', ',', '\t'}) {
      if (masked.chars().limit(end).filter(c -> c == separator).count() >= 2) {
        List<String> cells = split(content, separator);
        // Fewer values than that: the character only indents or aligns.
        long values = cells.stream().filter(cell -> !cell.isEmpty()).count();
        if (values == 0 || values >= 3) {
          return cells;
        }
      }
    }
    return split(content.strip().replaceAll("[\\s,;]+", ","), ',');
  }

  private static List<String> split(String line, char separator) throws IOException {
    List<String> cells = new ArrayList<>();
    try (CsvParser csv = CSV.createParser(line)) {
      csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
      while (csv.nextToken() != null) {
        if (csv.currentToken().isScalarValue()) {
          cells.add(csv.getText().strip());
        }
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
    return cells;
  }
}
