package io.minikafka.cli.produce;

import io.minikafka.client.ProducerRecord;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes records of lines, as {@code produce} was told. Immutable. */
final class LineRecords {
  private final String topic;
  private final @Nullable Integer partition;
  private final byte @Nullable [] key;
  private final byte @Nullable [] separator;
  private final byte @Nullable [] nullValue;
  private final List<Header> headers;

  /**
   * @param partition null: the producer chooses
   * @param key of every record; null: none, or what stands before the separator
   * @param separator between key and value; null: a line is a value
   * @param nullValue a value like this is sent as null; null: none is
   */
  LineRecords(
      String topic,
      @Nullable Integer partition,
      @Nullable String key,
      @Nullable String separator,
      @Nullable String nullValue,
      List<Header> headers) {
    this.topic = topic;
    this.partition = partition;
    this.key = utf8(key);
    this.separator =
        separator == null ? null : utf8(separator.replace("\\t", "\t").replace("\\0", "\0"));
    this.nullValue = utf8(nullValue);
    this.headers = headers;
  }

  /** A line with more bytes makes no record, whatever is in it. */
  int maxLineBytes() {
    int ofTheFormat = Entry.PLAIN_OVERHEAD_BYTES - Entry.HEADER_BYTES;
    return Entry.MAX_PAYLOAD_BYTES - ofTheFormat + (separator == null ? 0 : separator.length);
  }

  /** Returns the next record, or null at the end. Keyed input may contain blank lines. */
  @Nullable ProducerRecord next(LineSource lines) throws IOException {
    byte[] line = lines.next();
    while (line != null && isBlank(line)) {
      line = lines.next();
    }
    return line == null ? null : of(line, lines.lines());
  }

  private boolean isBlank(byte[] line) {
    return separator != null
        && indexOf(line, separator) < 0
        && new String(line, StandardCharsets.UTF_8).isBlank();
  }

  /**
   * @param number of the line, for errors
   * @throws IOException if the line is not what it must be; names it
   */
  ProducerRecord of(byte[] line, long number) throws IOException {
    byte[] recordKey = key;
    byte[] value = line;
    if (separator != null) {
      int at = indexOf(line, separator);
      if (at < 0) {
        throw new IOException(
            "line %d has no '%s' between key and value"
                .formatted(number, new String(separator, StandardCharsets.UTF_8)));
      }
      recordKey = Arrays.copyOf(line, at);
      value = Arrays.copyOfRange(line, at + separator.length, line.length);
    }
    boolean tombstone = nullValue != null && Arrays.equals(value, nullValue);
    if (tombstone && recordKey == null) {
      throw new IOException("line %d: a tombstone needs a key".formatted(number));
    }
    return of(recordKey, tombstone ? null : value, List.of(), number);
  }

  /** Builds a record; the headers given as options follow its own. */
  ProducerRecord of(byte @Nullable [] key, byte @Nullable [] value, List<Header> own, long number)
      throws IOException {
    List<Header> all =
        own.isEmpty() ? headers : Stream.concat(own.stream(), headers.stream()).toList();
    long bytes = BatchBuilder.entryBytes(key, value, all) - Entry.HEADER_BYTES;
    if (bytes > Entry.MAX_PAYLOAD_BYTES) {
      throw new IOException(
          "line %d: the record is %d bytes including key, headers and overhead; the limit is %d (16 MiB)"
              .formatted(number, bytes, Entry.MAX_PAYLOAD_BYTES));
    }
    ProducerRecord record = of(topic, key, value);
    if (!all.isEmpty()) {
      record = record.withHeaders(all);
    }
    return partition == null ? record : record.inPartition(partition);
  }

  @SuppressWarnings("NullAway") // A log may hold a record with neither key nor value: copy it too.
  static ProducerRecord of(String topic, byte @Nullable [] key, byte @Nullable [] value) {
    if (value == null) {
      return ProducerRecord.tombstone(topic, key);
    }
    return key == null ? ProducerRecord.of(topic, value) : ProducerRecord.of(topic, key, value);
  }

  private static int indexOf(byte[] in, byte[] what) {
    for (int at = 0; at <= in.length - what.length; at++) {
      if ((what.length == 0 || in[at] == what[0])
          && Arrays.equals(in, at, at + what.length, what, 0, what.length)) {
        return at;
      }
    }
    return -1;
  }

  private static byte @Nullable [] utf8(@Nullable String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }
}
