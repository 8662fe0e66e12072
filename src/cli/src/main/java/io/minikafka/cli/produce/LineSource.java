package io.minikafka.cli.produce;

import io.minikafka.record.Entry;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into lines at LF or CRLF, after {@link TextInput#asUtf8}. One thread.
 *
 * <p>In raw mode a line keeps its {@code \n}, so the lines put together are the stream again, byte
 * for byte, also when the last one has none.
 */
final class LineSource {
  private final InputStream in;
  private final boolean raw;
  private final int maxLineBytes;
  private byte[] buffer = new byte[1 << 16];
  private int from;
  private int to;
  private long lines;
  private boolean crOnly;

  /**
   * @param maxLineBytes a longer line is an error that names it
   */
  LineSource(InputStream in, boolean raw, int maxLineBytes) throws IOException {
    this.in = raw ? in : TextInput.asUtf8(in);
    this.raw = raw;
    this.maxLineBytes = maxLineBytes;
  }

  /** The next line, or null at the end. */
  byte @Nullable [] next() throws IOException {
    int scanned = from;
    while (true) {
      for (; scanned < to; scanned++) {
        if (buffer[scanned] == '\n') {
          boolean crlf = scanned > from && buffer[scanned - 1] == '\r';
          byte[] line = line(raw ? scanned + 1 : crlf ? scanned - 1 : scanned);
          from = scanned + 1;
          return line;
        }
      }
      // One more byte may be the CR of a line ending.
      if (to - from > maxLineBytes + 1) {
        throw tooLong();
      }
      int consumed = from;
      makeRoom();
      scanned -= consumed - from;
      int read = in.read(buffer, to, buffer.length - to);
      if (read < 0) {
        if (from == to) {
          return null;
        }
        byte[] line = line(to);
        crOnly =
            !raw && lines == 1 && IntStream.range(0, line.length).anyMatch(i -> line[i] == '\r');
        from = to;
        return line;
      }
      to += read;
    }
  }

  /** Lines given so far. */
  long lines() {
    return lines;
  }

  private byte[] line(int end) throws IOException {
    if (end - from > maxLineBytes) {
      throw tooLong();
    }
    lines++;
    return Arrays.copyOfRange(buffer, from, end);
  }

  private IOException tooLong() {
    return new IOException(
        "line %d is longer than %d bytes; a record with its overhead is limited to %d (16 MiB)"
            .formatted(lines + 1, maxLineBytes, Entry.MAX_PAYLOAD_BYTES));
  }

  /** Whether the input had CRs but no LF. It is not split: formats such as HL7 use CR as data. */
  boolean isCrOnly() {
    return crOnly;
  }

  private void makeRoom() {
    if (from > 0) {
      System.arraycopy(buffer, from, buffer, 0, to - from);
      to -= from;
      from = 0;
    }
    if (to == buffer.length) {
      buffer = Arrays.copyOf(buffer, buffer.length * 2);
    }
  }
}
