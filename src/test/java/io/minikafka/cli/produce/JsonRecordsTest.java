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
            2);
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
  void readsTheLargestBinaryValue() throws IOException {
    String json = "{\"valueBase64\":\"" + "////".repeat(5_592_401) + "/w==\"}";
    assertEquals(16_777_204, read(json).getFirst().value().orElseThrow().length);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"key":"k"}                           | missing field 'value'
          {"Key":"k","value":"v"}               | unknown field 'Key'
          {"value":"v","valueSizeBytes":9}      | unknown field 'valueSizeBytes'
          {"value":{"a":1}}                     | value must be a string
          {"value":"\\ud800"}                   | value is not valid Unicode
          {"valueBase64":"!"}                   | valueBase64 is not valid base64
          {"value":"v","valueBase64":"AA=="}    | specify value or valueBase64
          {"value":"v","value":null}            | invalid JSON: Duplicate field
          {"value":"v","headers":{"a":"b"}}     | headers must be an array
          {"value":"v","timestamp":"1/2/2026"}  | timestamp '1/2/2026' must be
          {"value":"v","partition":2}           | the topic has no partition 2
          {"value":"v"                          | invalid JSON
          5                                     | a record must be a JSON object
          """)
  void errorNamesTheLineAndTheCause(String json, String cause) {
    IOException e = assertThrows(IOException.class, () -> read("{\"value\":\"ok\"}\n" + json));
    assertTrue(String.valueOf(e.getMessage()).startsWith("line 2: " + cause), e::toString);
  }
}
