package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.minikafka.cli.output.Json;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.cli.recordjson.RecordTime;
import io.minikafka.client.ProducerRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads records in the format of {@code consume --output json}. Objects may span lines or be in an
 * array, as jq writes them. Unknown fields are errors, so that a typing mistake cannot drop a key
 * or turn a record into a tombstone. One thread.
 */
final class JsonRecords {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(2 * Entry.MAX_PAYLOAD_BYTES).build())
          .build();

  private static final BigInteger LAST_MS_OF_9999 = BigInteger.valueOf(253_402_300_799_999L);

  /** The years 2001 to 2286 as seconds, or January to April 1970 as milliseconds. */
  private static final int EPOCH_SECONDS_DIGITS = 10;

  private final JsonParser json;
  private final LineRecords records;
  private final @Nullable Integer partitionCount;
  private final @Nullable Consumer<String> onDecodedValue;
  private Consumer<WaitingJobSink.Origin> onOrigin = _ -> {};
  private boolean isFirst = true;

  /** A key or value, which the input has as text, as base64, as null or not at all. */
  private static final class BytesField {
    final String name;
    boolean isPresent;
    byte @Nullable [] bytes;

    BytesField(String name) {
      this.name = name;
    }
  }

  /**
   * Blocks until the input begins.
   *
   * @param records supplies the topic, and the partition and headers given as options
   * @param partitionCount of the topic; null to ignore the partitions in the input
   * @param onDecodedValue gets the decodedValue of the record that is being read; null to skip it
   */
  JsonRecords(
      InputStream in,
      LineRecords records,
      @Nullable Integer partitionCount,
      @Nullable Consumer<String> onDecodedValue)
      throws IOException {
    this.json = FACTORY.createParser(TextInput.asUtf8(in));
    this.records = records;
    this.partitionCount = partitionCount;
    this.onDecodedValue = onDecodedValue;
  }

  /** Reports where each record was read, if it says so, before {@link #next} returns it. */
  JsonRecords reportingOrigins(Consumer<WaitingJobSink.Origin> listener) {
    onOrigin = listener;
    return this;
  }

  /** Returns the next record, or null at the end of the input. */
  @Nullable ProducerRecord next() throws IOException {
    try {
      JsonToken token = json.nextToken();
      while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
        token = json.nextToken();
      }
      return token == null ? null : readRecord();
    } catch (JsonProcessingException e) {
      throw invalid(Json.problem(e));
    }
  }

  private ProducerRecord readRecord() throws IOException {
    expect(JsonToken.START_OBJECT, "a record must be a JSON object");
    var key = new BytesField("key");
    var value = new BytesField("value");
    List<Header> headers = new ArrayList<>();
    String time = null;
    String topic = null;
    long offset = -1;
    int partition = -1;
    boolean waited = false;
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      boolean isNull = json.nextToken() == JsonToken.VALUE_NULL;
      switch (field) {
        case "topic" -> {
          topic = json.hasToken(JsonToken.VALUE_STRING) ? json.getText() : null;
          json.skipChildren();
        }
        case "offset" -> {
          offset = isDigits(json.getText(), 18) ? Long.parseLong(json.getText()) : -1;
          json.skipChildren();
        }
        case "state" -> {
          waited = json.getText().equals(RecordJson.WAITING);
          if (!waited) {
            throw notARecord("state must be '%s' or absent".formatted(RecordJson.WAITING));
          }
        }
        case "appendTime", "decodedKey", "transaction" -> json.skipChildren();
        case "decodedValue" -> {
          if (onDecodedValue == null || isNull) {
            json.skipChildren();
          } else {
            onDecodedValue.accept(readNested(field));
          }
        }
        case "partition" -> partition = isNull ? -1 : readPartition();
        case "timestamp" -> {
          time = isNull ? null : json.getText();
          json.skipChildren();
        }
        case "headers" -> headers = isNull ? headers : readHeaders();
        case "key", "keyBase64" -> readBytes(field, key);
        case "value", "valueBase64" -> readBytes(field, value);
        default ->
            throw notARecord(
                "unknown field '%.60s'; expected key, keyBase64, value, valueBase64, headers, timestamp or partition"
                    .formatted(field));
      }
    }
    // Parsed last: in a JSON log line, an unknown field says more than the format of its timestamp.
    long timestamp = time == null ? -1 : parseTimestamp(time);
    if (!value.isPresent) {
      throw notARecord("missing field 'value'; write \"value\":null for a tombstone");
    }
    isFirst = false;
    if (topic != null && offset >= 0) {
      onOrigin.accept(new WaitingJobSink.Origin(topic, offset, timestamp, waited));
    }
    ProducerRecord record = records.of(key.bytes, value.bytes, headers, line());
    record = timestamp < 0 ? record : record.at(timestamp);
    return partition < 0 ? record : record.inPartition(partition);
  }

  private int readPartition() throws IOException {
    if (!isDigits(json.getText(), 9)) {
      throw invalid("partition must be an integer of 0 or more");
    }
    if (partitionCount == null) {
      return -1;
    }
    int partition = Integer.parseInt(json.getText());
    if (partition >= partitionCount) {
      throw invalid(
          "the topic has no partition %d; use --repartition to partition by key"
              .formatted(partition));
    }
    return partition;
  }

  /** Returns -1 for a record that was stored without a timestamp. */
  private long parseTimestamp(String text) throws IOException {
    try {
      long ms =
          isDigits(text.startsWith("-") ? text.substring(1) : text, 19)
              ? epochMillis(new BigInteger(text))
              : RecordTime.parse(text).toEpochMilli();
      if (ms < -1) {
        throw invalid("timestamp '%s' is before 1970".formatted(text));
      }
      return ms;
    } catch (DateTimeException | ArithmeticException e) {
      throw invalid(
          "timestamp '%.60s' must be epoch milliseconds or a time with a zone (2026-01-31T12:00:00Z)"
              .formatted(text));
    }
  }

  /** Rejects what is almost certainly seconds, microseconds or nanoseconds. */
  private long epochMillis(BigInteger number) throws IOException {
    boolean tooLate = number.compareTo(LAST_MS_OF_9999) > 0;
    if (tooLate
        || (number.signum() > 0
            && Long.toString(number.longValue()).length() == EPOCH_SECONDS_DIGITS)) {
      throw invalid(
          "timestamp %d is %s as epoch milliseconds; convert it to milliseconds, or write a time with a zone (2026-01-31T12:00:00Z)"
              .formatted(number, tooLate ? "after the year 9999" : "in 1970"));
    }
    return number.longValueExact();
  }

  private List<Header> readHeaders() throws IOException {
    String shape = "headers must be an array of {\"key\":...,\"value\":...}";
    expect(JsonToken.START_ARRAY, shape);
    List<Header> headers = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      expect(JsonToken.START_OBJECT, shape);
      var key = new BytesField("key");
      var value = new BytesField("value");
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        json.nextToken();
        switch (field) {
          case "key" -> readBytes(field, key);
          case "value", "valueBase64" -> readBytes(field, value);
          default -> throw invalid(shape);
        }
      }
      if (key.bytes == null) {
        throw invalid(shape);
      }
      headers.add(
          new Header(
              new String(key.bytes, UTF_8), Optional.ofNullable(value.bytes).map(Bytes::of)));
    }
    return headers;
  }

  /** Reads the current field, which is the target's name with or without the suffix Base64. */
  private void readBytes(String field, BytesField target) throws IOException {
    target.isPresent = true;
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return;
    }
    boolean isText = field.equals(target.name);
    boolean nested = isText && json.currentToken().isStructStart();
    if (!nested && !json.hasToken(JsonToken.VALUE_STRING)) {
      String others = isText ? ", an object, an array" : "";
      throw notARecord(field + " must be a string" + others + " or null");
    }
    String text = nested ? readNested(field) : json.getText();
    byte[] bytes = isText ? encodeUtf8(field, text) : decodeBase64(field, text);
    if (target.bytes != null) {
      throw invalid("specify %s or %sBase64, not both".formatted(target.name, target.name));
    }
    target.bytes = bytes;
  }

  private byte[] encodeUtf8(String field, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    // A lone surrogate has become '?'. Decoding again is faster than looking at each character.
    if (!new String(bytes, UTF_8).equals(text)) {
      throw invalid(field + " is not valid Unicode");
    }
    return bytes;
  }

  private byte[] decodeBase64(String field, String text) throws IOException {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid(field + " is not valid base64");
    }
  }

  /** Copies an object or array without its white space. Numbers keep their digits. */
  private String readNested(String field) throws IOException {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      do {
        if (json.currentToken().isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        if (text.getBuffer().length() > Entry.MAX_PAYLOAD_BYTES) {
          throw invalid(field + " exceeds 16 MiB");
        }
      } while (!out.getOutputContext().inRoot() && json.nextToken() != null);
    }
    return text.toString();
  }

  private static boolean isDigits(String text, int maxLength) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= maxLength;
  }

  private void expect(JsonToken token, String problem) throws IOException {
    if (!json.hasToken(token)) {
      throw notARecord(problem);
    }
  }

  /** If the first object is not a record, the input is probably plain JSON values. */
  private IOException notARecord(String problem) {
    return invalid(
        isFirst ? problem + ". To send each line as a value, leave out --input json" : problem);
  }

  private IOException invalid(String problem) {
    return new IOException("line %d: %s".formatted(line(), problem));
  }

  private int line() {
    return json.currentLocation().getLineNr();
  }
}
