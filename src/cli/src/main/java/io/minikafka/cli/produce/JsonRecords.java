package io.minikafka.cli.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.cli.recordjson.RecordTime;
import io.minikafka.client.ProducerRecord;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import io.minikafka.recordjson.RecordJsonReader;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads records in the format of {@code consume --output json}. Objects may span lines or be in an
 * array, as jq writes them. Unknown fields are errors, so that a typing mistake cannot drop a key
 * or turn a record into a tombstone. One thread.
 */
final class JsonRecords extends RecordJsonReader {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(2 * Entry.MAX_PAYLOAD_BYTES).build())
          .build();

  private static final BigInteger LAST_MS_OF_9999 = BigInteger.valueOf(253_402_300_799_999L);

  /** The years 2001 to 2286 as seconds, or January to April 1970 as milliseconds. */
  private static final int EPOCH_SECONDS_DIGITS = 10;

  private final LineRecords records;
  private final @Nullable Integer partitionCount;
  private final @Nullable Consumer<String> onDecodedValue;
  private Consumer<WaitingJobSink.Origin> onOrigin = _ -> {};
  private boolean isFirst = true;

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
    super(FACTORY.createParser(TextInput.asUtf8(in)), Entry.MAX_PAYLOAD_BYTES);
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
      throw invalid(problem(e));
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

  private static boolean isDigits(String text, int maxLength) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= maxLength;
  }

  /** If the first object is not a record, the input is probably plain JSON values. */
  @Override
  protected IOException notARecord(String problem) {
    return invalid(
        isFirst ? problem + ". To send each line as a value, leave out --input json" : problem);
  }

  @Override
  protected IOException invalid(String problem) {
    return new IOException("line %d: %s".formatted(line(), problem));
  }

  private int line() {
    return json.currentLocation().getLineNr();
  }
}
