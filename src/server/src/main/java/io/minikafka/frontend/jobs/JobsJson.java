package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.ResponseWriter.copy;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.minikafka.broker.jobs.Job;
import io.minikafka.broker.jobs.JobBytes;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.codec.Bytes;
import io.minikafka.record.RecordView;
import io.minikafka.record.Utf8;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;

/**
 * The JSON of a response with jobs, part by part. Any field can be larger than the free heap, its
 * JSON can be six times as large, and a library's generator cannot pause within a string. So this
 * class queues the fields of one job or header at a time, and writes them in slices.
 */
final class JobsJson implements ResponseWriter.Body {
  /** A multiple of 3, so that the base64 of the slices can be concatenated. */
  private static final int SLICE_BYTES = 1536;

  /** A control character becomes a backslash, a "u" and four digits. */
  private static final int MAX_ESCAPE_BYTES = 6;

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

  /** What is left of a string, and the JSON before it. */
  private record Field(String before, JobBytes bytes, boolean isText) {}

  private final Jobs<Head> jobs;
  private final Deque<Field> fields = new ArrayDeque<>();
  private final int expectedBytes;

  /** The JSON that is due after the queued fields. */
  private final StringBuilder syntax = new StringBuilder("{\"jobs\":[");

  private int nextJob;

  /** The size of the current job's headers that are not queued yet. They end at its value. */
  private int headersLeft;

  JobsJson(Jobs<Head> jobs) {
    this.jobs = jobs;
    this.expectedBytes =
        64 + jobs.taken().stream().mapToInt(job -> 256 + job.value().length() / 4 * 5).sum();
  }

  @Override
  public boolean hasNext() {
    return nextJob <= jobs.taken().size();
  }

  @Override
  public Buffer next(int bytes) {
    Buffer out = Buffer.buffer(Math.min(expectedBytes, bytes + 2 * SLICE_BYTES));
    while (out.length() < bytes && hasNext()) {
      if (!fields.isEmpty()) {
        writeSlice(fields.pop(), out);
      } else if (headersLeft > 0) {
        queueHeader(jobs.taken().get(nextJob - 1).value());
      } else if (nextJob < jobs.taken().size()) {
        queueJob(jobs.taken().get(nextJob));
        nextJob++;
      } else {
        String gone = jobs.gone().stream().map(one -> '"' + one.text() + '"').collect(joining(","));
        out.appendString(syntax + "],\"gone\":[" + gone + "],\"lockMs\":" + jobs.lockMs() + "}");
        nextJob++;
      }
    }
    return out;
  }

  private void queueJob(Job<Head> job) {
    Head head = job.head();
    syntax
        .append(nextJob == 0 ? "" : ",")
        .append("{\"receipt\":\"")
        .append(job.receipt().text())
        .append(
            "\",\"attempt\":"
                + job.attempt()
                + ",\"partition\":"
                + job.receipt().partition().partition())
        .append(",\"offset\":" + job.receipt().offset() + ",\"timestamp\":" + head.timestamp);
    if (head.keyBytes >= 0) {
      queue(",\"key", job.value().relative(-head.headersBytes - head.keyBytes, head.keyBytes));
    }
    queue(
        ",\"value", job.value().relative(0, head.isNull ? -1 : job.value().length()), head.isText);
    // The count precedes the first header.
    headersLeft = Math.max(0, head.headersBytes - Integer.BYTES);
    syntax.append(headersLeft > 0 ? ",\"headers\":[" : "}");
  }

  private void queueHeader(JobBytes jobValue) {
    JobBytes name = lengthPrefixed(jobValue, -headersLeft);
    JobBytes value = lengthPrefixed(name, name.length());
    headersLeft -= 2 * Integer.BYTES + name.length() + Math.max(0, value.length());
    queue("{\"key", name);
    queue(",\"value", value);
    syntax.append(headersLeft > 0 ? "}," : "}]}");
  }

  private static JobBytes lengthPrefixed(JobBytes base, int at) {
    ByteBuffer length = ByteBuffer.wrap(copy(base.relative(at, Integer.BYTES)));
    return base.relative(at + Integer.BYTES, length.order(ByteOrder.LITTLE_ENDIAN).getInt());
  }

  /** A key or header that is too large to send over HTTP is not examined, and counts as binary. */
  private void queue(String name, JobBytes bytes) {
    int length = bytes.length();
    boolean isSmall = length >= 0 && length <= JobHeaders.MAX_BYTES;
    queue(name, bytes, isSmall && Utf8.isWellFormed(ByteBuffer.wrap(copy(bytes)), 0, length));
  }

  /** A negative length stands for null. */
  private void queue(String name, JobBytes bytes, boolean isText) {
    if (bytes.length() < 0) {
      syntax.append(name).append("\":null");
    } else {
      fields.add(new Field(syntax + name + (isText ? "\":\"" : "Base64\":\""), bytes, isText));
      syntax.replace(0, syntax.length(), "\"");
    }
  }

  private void writeSlice(Field field, Buffer out) {
    byte[] slice = copy(field.bytes.relative(0, Math.min(SLICE_BYTES, field.bytes.length())));
    out.appendString(field.before);
    if (field.isText) {
      appendEscaped(slice, out);
    } else {
      out.appendBytes(Base64.getEncoder().encode(slice));
    }
    int left = field.bytes.length() - slice.length;
    if (left > 0) {
      fields.push(new Field("", field.bytes.relative(slice.length, left), field.isText));
    }
  }

  /** Copies the runs between escapes whole, because this is the largest cost of taking a job. */
  private static void appendEscaped(byte[] utf8, Buffer out) {
    byte[] json = new byte[MAX_ESCAPE_BYTES * utf8.length];
    int length = 0;
    for (int from = 0; from < utf8.length; ) {
      int end = nextEscape(utf8, from);
      System.arraycopy(utf8, from, json, length, end - from);
      length += end - from;
      if (end < utf8.length) {
        for (byte part : ESCAPES[utf8[end] & 0xff]) {
          json[length++] = part;
        }
      }
      from = end + 1;
    }
    out.appendBytes(json, 0, length);
  }

  private static int nextEscape(byte[] utf8, int from) {
    int at = from;
    while (at < utf8.length && ESCAPES[utf8[at] & 0xff] == null) {
      at++;
    }
    return at;
  }
}
