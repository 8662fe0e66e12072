package io.minikafka.console.records;

import io.minikafka.admin.v1.FoundColumn;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One record in a list.
 *
 * @param panel the content that the row expands to
 */
record RecordRow(
    Url url,
    Url panel,
    int partition,
    long offset,
    Cell time,
    FieldText.Line key,
    List<Column> columns,
    FieldText.Line value,
    List<Cell> badges,
    Cell size)
    implements Block {

  /** More than fits on a line, so that the line can start at a match. */
  static final int PAYLOAD_BYTES = 1_500;

  /**
   * @param title the whole text, or the error
   */
  record Column(String name, FieldText.Line line, String title) {}

  static List<RecordRow> all(RecordQuery query, Collection<FoundRecord> records) {
    FieldFormats formats = query.formats();
    List<String> columns = query.columns();
    return records.stream().map(found -> of(query, formats, columns, found)).toList();
  }

  private static RecordRow of(
      RecordQuery query, FieldFormats formats, List<String> columns, FoundRecord found) {
    var address = new RecordAddress(query.topic(), found.getPartition(), found.getOffset());
    return new RecordRow(
        formats.addTo(address.url("/detail")),
        formats.addTo(address.url("/panel")),
        found.getPartition(),
        found.getOffset(),
        time(found),
        FieldText.line(found.hasKey(), found.getKey(), formats.key()).showing(query.textIn("key")),
        IntStream.range(0, found.getColumnsCount())
            .mapToObj(i -> column(columns.get(i), found.getColumns(i)))
            .toList(),
        FieldText.line(found.hasValue(), found.getValue(), formats.value())
            .showing(query.textIn("value")),
        badges(found),
        Cell.bytes(found.getValue().getSizeBytes()).when(found.hasValue()));
  }

  static Column column(String name, FoundColumn found) {
    if (found.hasText()) {
      FieldText.Line line = FieldText.line(found.getText(), found.getTruncated());
      return new Column(name, line, line.text());
    }
    return found.hasError()
        ? new Column(name, new FieldText.Line("absent", "error"), found.getError())
        : new Column(name, new FieldText.Line("absent", "–"), "The record lacks this field.");
  }

  /** Kafka writes -1 for a record without a timestamp. */
  static Cell time(FoundRecord found) {
    return Cell.time(found.getTimestamp())
        .when(found.hasTimestamp() && found.getTimestampMs() != -1);
  }

  /** For a record that consumers of committed records do not see. */
  static List<Cell> badges(FoundRecord found) {
    return switch (found.getTransaction()) {
      case RECORD_TRANSACTION_ABORTED -> List.of(Cell.badge("aborted", Tone.BAD));
      case RECORD_TRANSACTION_PENDING -> List.of(Cell.badge("pending", Tone.WARNING));
      default -> List.of();
    };
  }

  @Override
  public String template() {
    return "record-row";
  }
}
