package io.minikafka.console.records;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;

/** Shows the records of a topic with one partition in a table, in the formats of a search. */
public record RecordCells(RecordQuery query) {
  /** Enough for a cell. */
  public static final int PAYLOAD_BYTES = 300;

  private static final int MAX_CHARS = 100;

  public FoundRecord load(Request request, long offset) {
    return address(offset).load(request);
  }

  public Url detail(long offset) {
    return query.formats().addTo(address(offset).url("/detail"));
  }

  private RecordAddress address(long offset) {
    return new RecordAddress(query.topic(), 0, offset);
  }

  /** Links to the record. */
  public Cell key(FoundRecord record) {
    return cell(FieldText.line(record.hasKey(), record.getKey(), query.formats().key()))
        .linkedTo(detail(record.getOffset()));
  }

  public Cell value(FoundRecord record) {
    return cell(FieldText.line(record.hasValue(), record.getValue(), query.formats().value()));
  }

  public Cell column(FoundRecord record, int index) {
    return cell(RecordRow.column("", record.getColumns(index)).line());
  }

  private static Cell cell(FieldText.Line line) {
    String text = line.text();
    Cell cell = Cell.code(text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "…" : text);
    return line.style().equals("absent") ? cell.toned(Tone.MUTED) : cell;
  }
}
