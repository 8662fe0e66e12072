package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.ProducerRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRecordsTest {
  private static List<ProducerRecord> read(String text) throws IOException {
    JsonRecords source =
        new JsonRecords(
            new ByteArrayInputStream(text.getBytes(UTF_8)),
            new LineRecords("t", null, null, null, null, List.of()),
            2,
            null);
    List<ProducerRecord> records = new ArrayList<>();
    for (ProducerRecord record = source.next(); record != null; record = source.next()) {
      records.add(record);
    }
    return records;
  }

  @Test
  void readsAPrettyPrintedArray() throws IOException {
    List<ProducerRecord> records =
        read("\uFEFF[\r\n {\"value\": \"a\",\r\n \"timestamp\": 5},\r\n {\"value\": \"b\"}]");
    assertEquals(List.of(5L, -1L), records.stream().map(r -> r.timestamp().orElse(-1)).toList());
  }

  @Test
  void anObjectOrArrayBecomesCompactJsonWithItsDigits() throws IOException {
    ProducerRecord record =
        read("{\"key\": [1, {}], \"value\": {\"n\": 12345678901234567890.10, \"s\": \"\\u00e9😀\"}, \"partition\": 1}")
            .getFirst();
    assertEquals("[1,{}]", new String(record.key().orElseThrow(), UTF_8));
    assertEquals(
        "{\"n\":12345678901234567890.10,\"s\":\"é😀\"}",
        new String(record.value().orElseThrow(), UTF_8));
    assertEquals(1, record.partition().orElseThrow());
  }

  /** Kafka clients can write any timestamp, and a copy must keep it. */
  @ParameterizedTest
  @CsvSource({
    "1769860800000, 1769860800000",
    "1970-01-21T11:37:40.800Z, 1769860800",
    "+58054-08-28T00:00:00Z, 1769860800000000"
  })
  void readsMillisecondsAndEveryTimeThatConsumePrints(String text, long ms) throws IOException {
    String json = "{\"value\":\"v\",\"timestamp\":\"%s\"}".formatted(text);
    assertEquals(ms, read(json).getFirst().timestamp().orElseThrow());
  }

  @Test
  void readsTheLargestBinaryValue() throws IOException {
    String json = "{\"valueBase64\":\"" + "////".repeat(5_592_401) + "/w==\"}";
    assertEquals(16_777_204, read(json).getFirst().value().orElseThrow().length);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"id":1}                                        | true
          {"value":21.5}                                  | true
          {"timestamp":"2026-01-31 12:00","level":"INFO"} | true
          {"timestamp":1769860800,"level":"INFO"}         | true
          {"timestamp":{"seconds":5},"level":"INFO"}      | true
          {"timestamp":1769860800,"value":"v"}            | false
          {"timestamp":{"seconds":5},"value":"v"}         | false
          {"partition":2,"value":"v"}                     | false
          {"value":"v"} {"id":1}                          | false
          """)
  void suggestsTextInputOnlyForPlainJson(String json, boolean suggested) {
    IOException e = assertThrows(IOException.class, () -> read(json));
    assertEquals(
        suggested, String.valueOf(e.getMessage()).endsWith("leave out --input json"), e::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"key":"k"}                           | missing field 'value'
          {"Key":"k","value":"v"}               | unknown field 'Key'
          {"value":"v","valueSizeBytes":9}      | unknown field 'valueSizeBytes'
          {"value":5}                           | value must be a string
          {"valueBase64":{"a":1}}               | valueBase64 must be a string
          {"value":{"a":"\\ud800"}}             | value is not valid Unicode
          {"value":{"a":[1                      | invalid JSON
          {"value":"\\ud800"}                   | value is not valid Unicode
          {"valueBase64":"!"}                   | valueBase64 is not valid base64
          {"value":"v","valueBase64":"AA=="}    | specify value or valueBase64
          {"value":"v","value":null}            | invalid JSON: Duplicate field
          {"value":"v","headers":{"a":"b"}}     | headers must be an array
          {"value":"v","timestamp":"1/2/2026"}  | timestamp '1/2/2026' must be
          {"value":"v","timestamp":1769860800}  | timestamp 1769860800 is in 1970 as epoch milliseconds
          {"timestamp":1769860800000000}        | timestamp 1769860800000000 is after the year 9999 as epoch milliseconds
          {"timestamp":"1769860800000000000"}   | timestamp 1769860800000000000 is after the year 9999
          {"timestamp":1769860800.5}            | timestamp '1769860800.5' must be epoch milliseconds
          {"value":"v","partition":2}           | the topic has no partition 2
          {"value":"v"                          | invalid JSON
          5                                     | a record must be a JSON object
          """)
  void errorNamesTheLineAndTheCause(String json, String cause) {
    IOException e = assertThrows(IOException.class, () -> read("{\"value\":\"ok\"}\n" + json));
    assertTrue(String.valueOf(e.getMessage()).startsWith("line 2: " + cause), e::toString);
  }
}
