package io.minikafka.console.records;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.records.JsonLayout.Span;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Hidden;
import io.minikafka.console.ui.Url;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key or value in full, as far as a page can show it.
 *
 * @param notes say what is left out
 */
record RecordContent(
    String title,
    String summary,
    @Nullable Body body,
    List<String> notes,
    @Nullable Url download,
    @Nullable Chooser chooser)
    implements Block {
  private static final int DUMP_BYTES = 4 << 10;

  /**
   * @param style how the text is laid out; a CSS class
   * @param whole whether it shows everything, so that it can be copied
   * @param copy what to copy, if not the text
   */
  record Body(
      String format, String style, List<Span> spans, long shownBytes, boolean whole, String copy) {}

  /** A form that opens the same page with another format. */
  record Chooser(String path, List<Hidden> kept, Field field) {}

  static RecordContent of(
      String title, boolean present, RecordField field, FieldFormat format, RecordAddress address) {
    if (FieldText.isEmpty(field)) {
      String summary = present ? "empty" : title.equals("Value") ? "null (tombstone)" : "null";
      return new RecordContent(title, summary, null, List.of(), null, null);
    }
    Body body =
        FieldText.text(field, format)
            .map(text -> text(text, field, format))
            .orElseGet(() -> dump(field));
    List<String> notes = new ArrayList<>();
    if (!field.getDecodeError().isEmpty()) {
      notes.add("Not decoded: " + field.getDecodeError() + ".");
    }
    if (!body.whole) {
      notes.add(
          "Showing the first %s of %s. Download it for the rest."
              .formatted(
                  Cell.bytes(body.shownBytes).label(),
                  Cell.bytes(FieldText.wholeBytes(field)).label()));
    }
    return new RecordContent(
        title,
        body.format + " · " + Cell.bytes(field.getSizeBytes()).label(),
        body,
        notes,
        address.url("/bytes").with("part", title.toLowerCase(Locale.ROOT)),
        null);
  }

  private static Body text(String text, RecordField field, FieldFormat format) {
    boolean truncated = FieldText.isTruncated(field);
    Optional<List<Span>> json =
        format == FieldFormat.FIELD_FORMAT_TEXT
            ? Optional.empty()
            : JsonLayout.format(text, truncated);
    String name;
    if (field.getDecoded().isEmpty()) {
      name = json.isPresent() ? "JSON" : "Text";
    } else {
      name = field.getSchema().isEmpty() ? FieldFormats.label(format) : field.getSchema();
    }
    List<Span> spans = json.orElse(List.of(new Span("", text)));
    return new Body(name, "wrapped", spans, FieldText.shown(field).size(), !truncated, "");
  }

  private static Body dump(RecordField field) {
    ByteString stored = FoundRecords.bytes(field);
    ByteString shown = stored.substring(0, Math.min(stored.size(), DUMP_BYTES));
    return new Body(
        "Hex",
        "dump",
        List.of(new Span("", FieldText.dump(shown))),
        shown.size(),
        shown.size() == field.getSizeBytes(),
        FieldText.hex(shown));
  }

  RecordContent choosing(Field format, Url page) {
    var chooser =
        new Chooser(page.path(), Hidden.all(page.with(format.name(), "").query()), format);
    return body == null ? this : new RecordContent(title, summary, body, notes, download, chooser);
  }

  @Override
  public String template() {
    return "record-content";
  }
}
