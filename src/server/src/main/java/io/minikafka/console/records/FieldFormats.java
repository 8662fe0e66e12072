package io.minikafka.console.records;

import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Url;
import java.util.List;

/** How the visitor wants keys and values shown. The URLs of lists and records carry the choice. */
record FieldFormats(FieldFormat key, FieldFormat value) {
  static final String KEY = "key-format";
  static final String VALUE = "value-format";

  private record Choice(String parameter, String label, FieldFormat format) {}

  private static final List<Choice> CHOICES =
      List.of(
          new Choice("", "Automatic", FieldFormat.FIELD_FORMAT_UNSPECIFIED),
          new Choice("text", "Text", FieldFormat.FIELD_FORMAT_TEXT),
          new Choice("json", "JSON", FieldFormat.FIELD_FORMAT_JSON),
          new Choice("hex", "Hex", FieldFormat.FIELD_FORMAT_HEX),
          new Choice("int32", "32-bit integer", FieldFormat.FIELD_FORMAT_INT32),
          new Choice("int64", "64-bit integer", FieldFormat.FIELD_FORMAT_INT64),
          new Choice("uuid", "UUID", FieldFormat.FIELD_FORMAT_UUID));

  static FieldFormats of(Url url) {
    return new FieldFormats(parse(url.get(KEY)), parse(url.get(VALUE)));
  }

  private static FieldFormat parse(String parameter) {
    return CHOICES.stream()
        .filter(choice -> choice.parameter.equals(parameter))
        .findFirst()
        .orElseThrow(() -> Request.invalid("'%.40s' is not a format.".formatted(parameter)))
        .format;
  }

  static String label(FieldFormat format) {
    return choice(format).label;
  }

  private static Choice choice(FieldFormat format) {
    return CHOICES.stream().filter(choice -> choice.format == format).findFirst().orElseThrow();
  }

  Url addTo(Url url) {
    return url.with(KEY, choice(key).parameter).with(VALUE, choice(value).parameter);
  }

  Field keyField() {
    return field(KEY, "Show key as", key);
  }

  Field valueField() {
    return field(VALUE, "Show value as", value);
  }

  private static Field field(String name, String label, FieldFormat chosen) {
    Field field = Field.select(name, label).filledWith(choice(chosen).parameter);
    CHOICES.forEach(choice -> field.option(choice.parameter, choice.label));
    return field;
  }
}
