package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.ResponseWriter.copy;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.minikafka.broker.jobs.Job;
import io.minikafka.broker.jobs.JobBytes;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.broker.jobs.Receipt;
import io.minikafka.codec.Bytes;
import io.minikafka.record.RecordView;
import io.minikafka.record.Utf8;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The JSON of a response with jobs, part by part. Any field can be larger than the free heap, and a
 * library's generator cannot pause within a string. The rest of the body is therefore a stack of
 * steps, each of which writes a few KiB at most, and may push further steps.
 */
final class JobsJson implements ResponseWriter.Body {
  /** A multiple of 3, so that the base64 of the slices can be concatenated. */
  private static final int SLICE_BYTES = 1536;

  /** JSON's escape for each unsigned byte; null if it needs none. */
  private static final byte[][] ESCAPES = new byte[256][];

  static {
    for (char c = 0; c <= '\\'; c++) {
      byte[] escaped = JsonStringEncoder.getInstance().quoteAsUTF8(String.valueOf(c));
      ESCAPES[c] = escaped.length > 1 ? escaped : null;
    }
  }

  /**
   * The layout of a record, whose key, headers and value follow each other.
   *
   * @param keyBytes -1 for a null key
   */
  record Head(long timestamp, int keyBytes, int headersBytes, boolean isNull, boolean isText) {
    static Head of(RecordView record) {
      Bytes value = record.value().orElse(Bytes.EMPTY);
      return new Head(
          record.timestamp(),
          record.keyBytes(),
          record.encodedHeaders().length(),
          record.isTombstone(),
          Utf8.isWellFormed(value.buffer(), 0, value.length()));
    }
  }

  private final Deque<Runnable> steps = new ArrayDeque<>();
  private long expectedBytes = 64;
  private byte[] out = {};
  private int size;

  JobsJson(Jobs<Head> jobs) {
    jobs.taken().forEach(job -> expectedBytes += 256 + job.value().length() * 5L / 4);
    then(
        () -> write("{\"jobs\":["),
        () -> each(jobs.taken().iterator(), this::job),
        () -> write("],\"gone\":["),
        () -> each(jobs.gone().iterator(), this::receipt),
        () -> write("],\"lockMs\":" + jobs.lockMs() + "}"));
  }

  @Override
  public boolean hasNext() {
    return !steps.isEmpty();
  }

  @Override
  public Buffer next(int bytes) {
    out = new byte[(int) Math.min(expectedBytes, bytes + 2 * SLICE_BYTES)];
    size = 0;
    while (size < bytes && hasNext()) {
      steps.pop().run();
    }
    Buffer part = Buffer.buffer(size).appendBytes(out, 0, size);
    out = new byte[0];
    return part;
  }

  /** Runs these steps before those that are already waiting. */
  private void then(Runnable... next) {
    for (int i = next.length - 1; i >= 0; i--) {
      steps.push(next[i]);
    }
  }

  private <T> void each(Iterator<T> rest, Consumer<T> element) {
    if (rest.hasNext()) {
      then(() -> {
        write(rest.hasNext() ? "," : "");
        each(rest, element);
      });
      element.accept(rest.next());
    }
  }

  private void receipt(Receipt receipt) {
    write('"' + receipt.text() + '"');
  }

  private void job(Job<Head> job) {
    Head head = job.head();
    write(
        "{\"receipt\":\""
            + job.receipt().text()
            + "\",\"attempt\":"
            + job.attempt()
            + ",\"partition\":"
            + job.receipt().partition().partition()
            + ",\"offset\":"
            + job.receipt().offset()
            + ",\"timestamp\":"
            + head.timestamp);
    then(
        head.isNull
            ? () -> write(",\"value\":null")
            : () -> field(",\"value", job.value(), head.isText),
        () -> write("}"));
    if (head.headersBytes > 0) {
      // The count precedes the first header.
      int bytes = head.headersBytes - Integer.BYTES;
      then(() -> write(",\"headers\":["), () -> headers(job.value().relative(-bytes, bytes)));
    }
    if (head.keyBytes >= 0) {
      field(",\"key", job.value().relative(-head.headersBytes - head.keyBytes, head.keyBytes));
    }
  }

  /** Each name and value follows its length, which is -1 for null. */
  private void headers(JobBytes rest) {
    if (rest.length() == 0) {
      write("]");
      return;
    }
    JobBytes name = lengthPrefixed(rest, 0);
    JobBytes value = lengthPrefixed(name, name.length());
    int bytes = 2 * Integer.BYTES + name.length() + Math.max(0, value.length());
    then(
        value.length() < 0 ? () -> write(",\"value\":null") : () -> field(",\"value", value),
        () -> write(bytes < rest.length() ? "}," : "}"),
        () -> headers(rest.relative(bytes, rest.length() - bytes)));
    field("{\"key", name);
  }

  private static JobBytes lengthPrefixed(JobBytes base, int at) {
    ByteBuffer length = ByteBuffer.wrap(copy(base.relative(at, Integer.BYTES)));
    return base.relative(at + Integer.BYTES, length.order(ByteOrder.LITTLE_ENDIAN).getInt());
  }

  /** A key or header that is too large to send over HTTP is not examined, and counts as binary. */
  private void field(String start, JobBytes bytes) {
    int length = bytes.length();
    field(
        start,
        bytes,
        length <= JobHeaders.MAX_BYTES
            && Utf8.isWellFormed(ByteBuffer.wrap(copy(bytes)), 0, length));
  }

  private void field(String start, JobBytes bytes, boolean isText) {
    write(start);
    write(isText ? "\":\"" : "Base64\":\"");
    content(bytes, isText);
  }

  private void content(JobBytes rest, boolean isText) {
    byte[] slice = copy(rest.relative(0, Math.min(SLICE_BYTES, rest.length())));
    if (isText) {
      escape(slice);
    } else {
      byte[] encoded = Base64.getEncoder().encode(slice);
      write(encoded, 0, encoded.length);
    }
    if (slice.length == rest.length()) {
      write("\"");
    } else {
      then(() -> content(rest.relative(slice.length, rest.length() - slice.length), isText));
    }
  }

  private void escape(byte[] utf8) {
    int from = 0;
    for (int i = 0; i < utf8.length; i++) {
      byte[] escaped = ESCAPES[utf8[i] & 0xff];
      if (escaped != null) {
        write(utf8, from, i);
        write(escaped, 0, escaped.length);
        from = i + 1;
      }
    }
    write(utf8, from, utf8.length);
  }

  private void write(String ascii) {
    write(ascii.getBytes(ISO_8859_1), 0, ascii.length());
  }

  private void write(byte[] bytes, int from, int to) {
    int end = size + to - from;
    if (end > out.length) {
      out = Arrays.copyOf(out, Math.max(end, out.length + out.length / 2));
    }
    System.arraycopy(bytes, from, out, size, to - from);
    size = end;
  }
}
