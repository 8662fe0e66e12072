package io.minikafka.cli.recordjson;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.util.Optional;

/** Writes the JSON lines that {@code produce --input json} reads. */
public final class RecordJson {
  /** The state of a job in the output of {@code schedule jobs}. */
  public static final String WAITING = "waiting";

  private static final JsonFactory FACTORY =
      new JsonFactory()
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM)
          // A record that fails halfway must not look complete.
          .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);

  /**
   * @param transaction "aborted" or "pending"; empty for a record that every consumer sees
   * @param isWaitingJob whether the record is known to be a job that waits in a schedule
   */
  public record Metadata(
      String topic,
      int partition,
      long offset,
      long timestamp,
      int headerCount,
      String transaction,
      boolean isWaitingJob) {
    public static Metadata of(String topic, FoundRecord found) {
      String transaction =
          switch (found.getTransaction()) {
            case RECORD_TRANSACTION_ABORTED -> "aborted";
            case RECORD_TRANSACTION_PENDING -> "pending";
            default -> "";
          };
      return new Metadata(
          topic,
          found.getPartition(),
          found.getOffset(),
          found.getTimestampMs(),
          found.getHeaderCount(),
          transaction,
          false);
    }

    public Metadata asWaitingJob() {
      return new Metadata(topic, partition, offset, timestamp, headerCount, transaction, true);
    }
  }

  private RecordJson() {}

  /** Writes one line. Streamed fields are never held whole. */
  public static void write(OutputStream out, Metadata record, FieldSource fields)
      throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField("topic", record.topic);
      json.writeNumberField("partition", record.partition);
      json.writeNumberField("offset", record.offset);
      json.writeStringField("timestamp", RecordTime.format(record.timestamp));
      writeBytes(json, "key", fields.next());
      writeBytes(json, "value", fields.next());
      json.writeArrayFieldStart("headers");
      for (int i = 0; i < record.headerCount; i++) {
        json.writeStartObject();
        writeBytes(json, "key", fields.next());
        writeBytes(json, "value", fields.next());
        json.writeEndObject();
      }
      json.writeEndArray();
      writeDecoded(json, out, "decodedKey", fields.next());
      writeDecoded(json, out, "decodedValue", fields.next());
      if (!record.transaction.isEmpty()) {
        json.writeStringField("transaction", record.transaction);
      }
      if (record.isWaitingJob) {
        json.writeStringField("state", WAITING);
      }
      json.writeEndObject();
      json.writeRaw('\n');
    }
  }

  /** Writes UTF-8 as text under {@code name}, and other bytes under {@code name}Base64. */
  private static void writeBytes(JsonGenerator json, String name, Optional<Content> field)
      throws IOException {
    switch (field.orElse(null)) {
      case null -> json.writeNullField(name);
      case Content.InMemory(Bytes bytes) -> {
        String text = new String(bytes.toArray(), UTF_8);
        // Decoding replaces malformed bytes with U+FFFD, so only such a text needs the check.
        if (text.indexOf('\uFFFD') < 0 || Utf8.isWellFormed(bytes.buffer(), 0, bytes.length())) {
          json.writeStringField(name, text);
        } else {
          json.writeBinaryField(name + "Base64", bytes.toArray());
        }
      }
      case Content.Streamed(boolean utf8, int size, InputStream in) -> {
        json.writeFieldName(utf8 ? name : name + "Base64");
        if (utf8) {
          json.writeString(new InputStreamReader(in, UTF_8), -1);
        } else {
          json.writeBinary(in, size);
        }
      }
    }
  }

  private static void writeDecoded(
      JsonGenerator json, OutputStream out, String name, Optional<Content> field)
      throws IOException {
    if (field.isPresent()) {
      json.writeFieldName(name);
      // The value is JSON already, and bypasses the generator.
      json.writeRawValue("");
      json.flush();
      switch (field.get()) {
        case Content.InMemory(Bytes bytes) -> out.write(bytes.toArray());
        case Content.Streamed streamed -> streamed.in().transferTo(out);
      }
    }
  }
}
