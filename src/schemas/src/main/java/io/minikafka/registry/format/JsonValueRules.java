package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.result.Echo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Compares JSON Schema's keywords for strings, numbers and enums. A reader may only relax them. */
final class JsonValueRules {
  private final Comparison comparison;

  JsonValueRules(Comparison comparison) {
    this.comparison = comparison;
  }

  void strings(String path, Subschema reader, Subschema writer) {
    range(path, reader, writer, "minLength", "maxLength");
    if (reader.has("pattern") && !reader.get("pattern").equals(writer.get("pattern"))) {
      differs(path, reader, writer, "pattern");
    }
  }

  void numbers(String path, Subschema reader, Subschema writer) {
    range(path, reader, writer, "minimum", "maximum");
    range(path, reader, writer, "exclusiveMinimum", "exclusiveMaximum");
    JsonNode divisor = reader.get("multipleOf");
    JsonNode written = writer.get("multipleOf");
    if (divisor.isNumber() && !(written.isNumber() && divides(divisor, written))) {
      differs(path, reader, writer, "multipleOf");
    }
  }

  /** Confluent refuses every change that involves a fraction. */
  private static boolean divides(JsonNode divisor, JsonNode number) {
    return divisor.asText().equals(number.asText())
        || (isInt(divisor)
            && isInt(number)
            && divisor.intValue() != number.intValue()
            && divisor.intValue() != 0
            && number.intValue() % divisor.intValue() == 0);
  }

  private static boolean isInt(JsonNode number) {
    return number.canConvertToInt() && number.canConvertToExactIntegral();
  }

  void enums(String path, Subschema reader, Subschema writer) {
    Set<String> allowed = values(reader);
    for (String value : values(writer)) {
      if (!allowed.contains(value)) {
        comparison.report(
            path, "the writer allows the value " + Echo.of(value) + ", but the reader does not");
      }
    }
  }

  private Set<String> values(Subschema schema) {
    Set<String> values = new LinkedHashSet<>();
    for (JsonNode value :
        schema.kind() == Subschema.Kind.CONST ? List.of(schema.get("const")) : schema.get("enum")) {
      String text = value.isTextual() ? '"' + value.asText() + '"' : JsonText.printSorted(value);
      comparison.step(1 + text.length() / 64);
      values.add(text);
    }
    return values;
  }

  void range(String path, Subschema reader, Subschema writer, String lower, String upper) {
    limit(path, reader, writer, lower, 1);
    upperLimit(path, reader, writer, upper);
  }

  void upperLimit(String path, Subschema reader, Subschema writer, String keyword) {
    limit(path, reader, writer, keyword, -1);
  }

  /**
   * @param stricter the sign of the change that allows fewer values
   */
  private void limit(
      String path, Subschema reader, Subschema writer, String keyword, int stricter) {
    JsonNode read = reader.get(keyword);
    JsonNode written = writer.get(keyword);
    if (read.isNumber()
        && (!written.isNumber()
            || Integer.signum(read.decimalValue().compareTo(written.decimalValue())) == stricter)) {
      differs(path, reader, writer, keyword);
    }
  }

  void differs(String path, Subschema reader, Subschema writer, String keyword) {
    comparison.differs(path, keyword, describe(reader.get(keyword)), describe(writer.get(keyword)));
  }

  private static String describe(JsonNode value) {
    if (value.isMissingNode()) {
      return "not set";
    }
    return value.isObject() ? "a schema" : Echo.of(value.asText());
  }
}
