package io.minikafka.broker.schema;

import static io.minikafka.broker.schema.MismatchException.expected;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Guards Protobuf's JSON parser, which expands "4e73920815" to all its digits before it checks the
 * range, reads 30 February as a day in March, and drops digits after the nanoseconds and the sign
 * of -0.0. Other errors are left to the parser.
 */
record ProtobufInput(ProtobufSchema schema, Deadline deadline) {
  private static final String WELL_KNOWN = "google.protobuf.";
  private static final JsonNode ROUNDS_TO_NEGATIVE_ZERO =
      DecimalNode.valueOf(new BigDecimal("-1e-400"));
  private static final Pattern DURATION = Pattern.compile("-?\\d+(\\.\\d{1,9}0*)?s");

  /** Returns the text to parse. Changes each {@link UnknownAny} of the JSON in place. */
  String prepare(Descriptor type, String text, JsonNode json) throws MismatchException {
    check(type, json, false);
    return hasNegativeZero(json) || json.findValue(UnknownAny.BYTES) != null
        ? replaceNegativeZero(json.deepCopy()).toString()
        : text;
  }

  /** It is the only number that {@link JsonInput} reads as a double. */
  private static boolean hasNegativeZero(JsonNode json) {
    return json.isDouble() || json.valueStream().anyMatch(ProtobufInput::hasNegativeZero);
  }

  private static JsonNode replaceNegativeZero(JsonNode json) {
    json.properties().forEach(field -> field.setValue(replaceNegativeZero(field.getValue())));
    if (json instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, replaceNegativeZero(array.get(i)));
      }
    }
    return json.isDouble() ? ROUNDS_TO_NEGATIVE_ZERO : json;
  }

  /**
   * @param packed whether it is the content of an Any, which has a well-known type under "value"
   */
  private void check(Descriptor type, JsonNode json, boolean packed) throws MismatchException {
    JsonNode value = packed ? json.path("value") : json;
    switch (type.getFullName().startsWith(WELL_KNOWN) ? type.getName() : "") {
      case "Struct", "Value", "ListValue" -> {}
      case "Int32Value",
          "UInt32Value",
          "Int64Value",
          "UInt64Value",
          "FloatValue",
          "DoubleValue",
          "StringValue",
          "BytesValue" ->
          checkValue(type.findFieldByName("value"), value);
      case "Timestamp" -> checkTime(value);
      case "Duration" -> {
        if (value.isTextual() && !DURATION.matcher(value.asText()).matches()) {
          throw expected("a duration such as \"1.5s\"", value);
        }
      }
      case "Any" -> checkAny(value);
      default -> checkFields(type, json);
    }
  }

  private static void checkTime(JsonNode json) throws MismatchException {
    try {
      if (json.isTextual()) {
        var _ = Instant.parse(json.asText());
      }
    } catch (DateTimeException _) {
      throw expected("a time such as \"2026-01-31T12:00:00Z\"", json);
    }
  }

  private void checkAny(JsonNode json) throws MismatchException {
    if (UnknownAny.beforeParsing(json)) {
      return;
    }
    JsonNode url = json.path("@type");
    Descriptor type = schema.typeOfUrl(url.asText());
    if (type != null) {
      check(type, json, true);
    } else if (!url.isMissingNode()) {
      throw expected("a type of the schema in @type", url);
    }
  }

  private void checkFields(Descriptor type, JsonNode json) throws MismatchException {
    deadline.check();
    for (Map.Entry<String, JsonNode> given : json.properties()) {
      String name = given.getKey();
      for (FieldDescriptor field : type.getFields()) {
        if (field.getName().equals(name) || field.getJsonName().equals(name)) {
          checkField(name, field, given.getValue());
        }
      }
    }
  }

  private void checkField(String name, FieldDescriptor field, JsonNode json)
      throws MismatchException {
    try {
      checkValue(field, json);
    } catch (MismatchException e) {
      throw e.inField(name);
    }
  }

  private void checkValue(FieldDescriptor field, JsonNode json) throws MismatchException {
    if (json.isArray()) {
      // The parser also takes an array of one element for a single value.
      for (int i = 0; i < json.size(); i++) {
        try {
          checkValue(field, json.get(i));
        } catch (MismatchException e) {
          throw e.inElement(i);
        }
      }
    } else if (field.isMapField()) {
      Descriptor entry = field.getMessageType();
      for (Map.Entry<String, JsonNode> given : json.properties()) {
        checkValue(entry.findFieldByName("key"), TextNode.valueOf(given.getKey()));
        checkField(given.getKey(), entry.findFieldByName("value"), given.getValue());
      }
    } else {
      switch (field.getJavaType()) {
        case MESSAGE -> check(field.getMessageType(), json, false);
        case INT, LONG, FLOAT, DOUBLE, ENUM -> JsonInput.checkDigits(json.asText());
        case BOOLEAN, STRING, BYTE_STRING -> {
          // The parser would take the digits of its replacement as text.
          if (json.isDouble()) {
            throw expected("a value that is not a number", json);
          }
        }
      }
    }
  }
}
