package io.minikafka.console.records;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.http.Request;
import io.minikafka.text.JsonEscapes;
import io.minikafka.text.Printable;
import java.util.HexFormat;
import java.util.Optional;

/** Shows bytes as text if they are text, and otherwise as hex. Stateless. */
final class FieldText {
  private static final HexFormat HEX = HexFormat.ofDelimiter(" ");
  private static final int LINE_HEX_BYTES = 64;
  private static final int DUMP_COLUMNS = 16;

  // Characters of a line: in a wide window, in a narrow one, and before a match.
  private static final int LINE_CHARS = 200;
  private static final int VISIBLE_CHARS = 40;
  private static final int CONTEXT_CHARS = 16;

  private FieldText() {}

  /**
   * A field on one line.
   *
   * @param style its CSS class
   * @param match highlighted after the text, and followed by the rest; both may be empty
   */
  record Line(String style, String text, String match, String rest) {
    Line(String style, String text) {
      this(style, text, "", "");
    }

    /** Shortens it for a list. If the text is found, the line starts just before it. */
    Line showing(String wanted) {
      for (int at = 0; style.equals("text") && !wanted.isEmpty() && at < text.length(); at++) {
        if (text.regionMatches(true, at, wanted, 0, wanted.length())) {
          int end = at + wanted.length();
          int start = end <= VISIBLE_CHARS ? 0 : Math.max(0, at - CONTEXT_CHARS);
          String before = (start == 0 ? "" : "…") + text.substring(start, at);
          return new Line(style, before, text.substring(at, end), shorten(text.substring(end)));
        }
      }
      return new Line(style, shorten(text));
    }

    private static String shorten(String text) {
      return text.length() <= LINE_CHARS ? text : text.substring(0, LINE_CHARS) + "…";
    }
  }

  /** Small binary numbers are valid UTF-8 too, so control characters count against it. */
  static boolean isText(RecordField field) {
    return field.hasText()
        && field.getText().chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
  }

  static boolean isEmpty(RecordField field) {
    return field.getSizeBytes() == 0 && field.getDecoded().isEmpty();
  }

  /** The decoded JSON, or else the stored bytes, as far as the result has them. */
  static ByteString shown(RecordField field) {
    return field.getDecoded().isEmpty() ? FoundRecords.bytes(field) : field.getDecodedBytes();
  }

  /** The size of {@link #shown} before truncation. */
  static long wholeBytes(RecordField field) {
    return field.getDecoded().isEmpty() ? field.getSizeBytes() : field.getDecodedSizeBytes();
  }

  static boolean isTruncated(RecordField field) {
    return shown(field).size() < wholeBytes(field);
  }

  /** The text to show, with letters in place of JSON escapes. Empty if it must be shown as hex. */
  static Optional<String> text(RecordField field, FieldFormat format) {
    if (!field.getDecoded().isEmpty()) {
      return Optional.of(
          format == FieldFormat.FIELD_FORMAT_UUID
              ? field.getDecoded().replace("\"", "")
              : JsonEscapes.unescape(field.getDecoded()));
    }
    return switch (format) {
      case FIELD_FORMAT_HEX -> Optional.empty();
      case FIELD_FORMAT_TEXT -> Optional.of(field.getText()).filter(_ -> field.hasText());
      default -> Optional.of(field.getText()).filter(_ -> isText(field)).map(JsonEscapes::unescape);
    };
  }

  static Line line(boolean present, RecordField field, FieldFormat format) {
    if (isEmpty(field)) {
      return new Line("absent", present ? "empty" : "null");
    }
    return text(field, format)
        .map(text -> line(text, isTruncated(field)))
        .orElseGet(() -> hexLine(field));
  }

  static Line line(String text, boolean truncated) {
    return new Line(
        "text", Printable.of(text.replaceAll("[\r\n\t]\\s*", " ")) + (truncated ? "…" : ""));
  }

  private static Line hexLine(RecordField field) {
    ByteString stored = FoundRecords.bytes(field);
    ByteString shown = stored.substring(0, Math.min(stored.size(), LINE_HEX_BYTES));
    return new Line("hex", hex(shown) + (shown.size() < field.getSizeBytes() ? " …" : ""));
  }

  static String hex(ByteString bytes) {
    return HEX.formatHex(bytes.toByteArray());
  }

  /** Positions, bytes and ASCII characters, as {@code hexdump -C} prints them. */
  static String dump(ByteString bytes) {
    StringBuilder dump = new StringBuilder();
    for (int at = 0; at < bytes.size(); at += DUMP_COLUMNS) {
      ByteString row = bytes.substring(at, Math.min(at + DUMP_COLUMNS, bytes.size()));
      dump.append("%04x  %-47s  ".formatted(at, hex(row)));
      row.forEach(value -> dump.append(value >= ' ' && value <= '~' ? (char) (byte) value : '.'));
      dump.append('\n');
    }
    return dump.toString();
  }

  static ByteString parseHex(String label, String text) {
    try {
      return ByteString.copyFrom(HexFormat.of().parseHex(text.replaceAll("^\\s*0[xX]|[\\s:]", "")));
    } catch (IllegalArgumentException e) {
      throw Request.invalid(label + " must be pairs of hexadecimal digits, such as 00 ff.");
    }
  }
}
