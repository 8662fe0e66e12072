package io.minikafka.console.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.FoundHeader;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordHeader;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.http.Request;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Headers in a text area, one per line: {@code name=value}, or for anything else the JSON object of
 * {@code consume --output json}. Every header comes back with the bytes that it had.
 */
final class HeaderLines {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private HeaderLines() {}

  static String format(List<FoundHeader> headers) {
    return headers.stream().map(HeaderLines::format).collect(Collectors.joining("\n"));
  }

  private static String format(FoundHeader header) {
    RecordField value = header.getValue();
    if (header.getKey().matches("(?!\\{)[^=\\p{Cntrl}]*") && isOneLine(value)) {
      return header.getKey() + "=" + value.getText();
    }
    ObjectNode line = JsonNodeFactory.instance.objectNode().put("key", header.getKey());
    if (!header.hasValue()) {
      line.putNull("value");
    } else if (FieldText.isText(value)) {
      line.put("value", value.getText());
    } else {
      line.put("valueBase64", FoundRecords.bytes(value).toByteArray());
    }
    return line.toString();
  }

  static boolean isOneLine(RecordField field) {
    return FieldText.isText(field) && !field.getText().matches("(?s).*[\r\n].*");
  }

  static List<RecordHeader> parse(String text) {
    return text.lines().filter(line -> !line.isBlank()).map(HeaderLines::parseLine).toList();
  }

  private static RecordHeader parseLine(String line) {
    if (line.startsWith("{")) {
      return parseJson(line);
    }
    String[] parts = line.split("=", 2);
    if (parts.length < 2) {
      throw Request.invalid("Write each header as name=value: '%.60s'".formatted(line));
    }
    return RecordHeader.newBuilder()
        .setKey(parts[0])
        .setValue(ByteString.copyFromUtf8(parts[1]))
        .build();
  }

  private static RecordHeader parseJson(String line) {
    try {
      JsonNode json = JSON.readTree(line);
      var header = RecordHeader.newBuilder().setKey(json.path("key").asText());
      if (json.size() != 2 || !json.path("key").isTextual()) {
        throw invalidJson(line);
      } else if (json.path("value").isTextual()) {
        header.setValue(ByteString.copyFromUtf8(json.get("value").asText()));
      } else if (json.path("valueBase64").isTextual()) {
        header.setValue(
            ByteString.copyFrom(Base64.getDecoder().decode(json.get("valueBase64").asText())));
      } else if (!json.path("value").isNull()) {
        throw invalidJson(line);
      }
      return header.build();
    } catch (JsonProcessingException | IllegalArgumentException _) {
      throw invalidJson(line);
    }
  }

  private static StatusRuntimeException invalidJson(String line) {
    return Request.invalid(
        "A header in JSON needs \"key\", and \"value\" or \"valueBase64\", on one line: '%.60s'"
            .formatted(line));
  }
}
