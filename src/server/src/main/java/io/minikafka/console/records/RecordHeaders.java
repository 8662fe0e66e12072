package io.minikafka.console.records;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.FoundHeader;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.text.Printable;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a record. Dead-letter records have stack traces in them, and Spring writes the
 * original partition, offset and timestamp as big-endian numbers.
 */
record RecordHeaders(String title, List<Header> headers) implements Block {
  private static final int LINE_BYTES = 16;
  private static final int DUMP_BYTES = 1 << 10;
  private static final Pattern WITHIN_LINE = Pattern.compile("[^\r\n\t]+");
  private static final long MAX_TIME_MS = Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

  /**
   * @param style how the text is laid out; a CSS class
   * @param copyable whether the text is the whole value
   * @param note says how the bytes were read, or what is left out
   * @param time the number as a time, if the name calls it one
   */
  record Header(
      String name, String style, String text, boolean copyable, String note, @Nullable Cell time) {}

  static RecordHeaders of(FoundRecord record) {
    int shown = record.getHeadersCount();
    return new RecordHeaders(
        shown < record.getHeaderCount()
            ? "First %d of %d headers".formatted(shown, record.getHeaderCount())
            : "Headers",
        record.getHeadersList().stream().map(RecordHeaders::header).toList());
  }

  private static Header header(FoundHeader header) {
    String name = Printable.of(header.getKey());
    RecordField value = header.getValue();
    if (FieldText.isEmpty(value)) {
      return new Header(name, "absent", header.hasValue() ? "empty" : "null", false, "", null);
    }
    ByteString bytes = FoundRecords.bytes(value);
    boolean whole = !FieldText.isTruncated(value);
    Optional<String> text = FieldText.text(value, FieldFormat.FIELD_FORMAT_UNSPECIFIED);
    if (text.isPresent()) {
      String style = text.get().contains("\n") ? "lines" : "wrapped";
      return new Header(name, style, printable(text.get()), whole, omitted(bytes, value), null);
    }
    if (whole && (bytes.size() == Integer.BYTES || bytes.size() == Long.BYTES)) {
      return number(name, bytes);
    }
    ByteString shown = bytes.substring(0, Math.min(bytes.size(), DUMP_BYTES));
    return whole && bytes.size() <= LINE_BYTES
        ? new Header(name, "wrapped", FieldText.hex(shown), true, "Hex", null)
        : new Header(name, "dump", FieldText.dump(shown), false, omitted(shown, value), null);
  }

  /** Keeps the line breaks and tabs. */
  private static String printable(String text) {
    return WITHIN_LINE
        .matcher(text)
        .replaceAll(part -> Matcher.quoteReplacement(Printable.of(part.group())));
  }

  private static String omitted(ByteString shown, RecordField value) {
    return shown.size() == value.getSizeBytes()
        ? ""
        : "The first %s of %s. Download as JSON has the rest."
            .formatted(Cell.bytes(shown.size()).label(), Cell.bytes(value.getSizeBytes()).label());
  }

  private static Header number(String name, ByteString bytes) {
    ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
    long number = bytes.size() == Long.BYTES ? buffer.getLong() : buffer.getInt();
    boolean isTime =
        bytes.size() == Long.BYTES
            && name.toLowerCase(Locale.ROOT).endsWith("timestamp")
            && number >= 0
            && number <= MAX_TIME_MS;
    return new Header(
        name,
        "wrapped",
        Long.toString(number),
        true,
        "%s as a %d-bit integer".formatted(FieldText.hex(bytes), bytes.size() * Byte.SIZE),
        isTime ? Cell.time(Formats.toProto(Instant.ofEpochMilli(number))) : null);
  }

  @Override
  public String template() {
    return "record-headers";
  }
}
