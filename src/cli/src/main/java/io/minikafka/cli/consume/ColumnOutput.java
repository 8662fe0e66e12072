package io.minikafka.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.minikafka.admin.v1.FoundColumn;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the columns of a search result on one line. Stateless. */
final class ColumnOutput {
  private static final JsonFactory FACTORY =
      new JsonFactory()
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);

  private ColumnOutput() {}

  /** Tabs separate the columns, and are escaped inside them. */
  static void writeText(FoundRecord found, OutputStream out) throws IOException {
    String line =
        found.getColumnsList().stream()
            .map(column -> column.hasText() ? Printable.of(text(column)) : "-")
            .collect(Collectors.joining("\t", "", "\n"));
    out.write(line.getBytes(UTF_8));
  }

  /** A column without a result is left out, so that it differs from null. */
  static void writeJson(String topic, List<String> names, FoundRecord found, OutputStream out)
      throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField("topic", topic);
      json.writeNumberField("partition", found.getPartition());
      json.writeNumberField("offset", found.getOffset());
      json.writeObjectFieldStart("columns");
      for (int i = 0; i < names.size(); i++) {
        FoundColumn column = found.getColumns(i);
        if (column.getJson()) {
          json.writeFieldName(names.get(i));
          json.writeRawValue(column.getText());
        } else if (column.hasText()) {
          json.writeStringField(names.get(i), text(column));
        }
      }
      json.writeEndObject();
      json.writeEndObject();
      json.writeRaw('\n');
    }
  }

  private static String text(FoundColumn column) {
    return column.getText() + (column.getTruncated() ? "…" : "");
  }
}
