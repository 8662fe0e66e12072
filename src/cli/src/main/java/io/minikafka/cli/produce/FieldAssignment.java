package io.minikafka.cli.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.minikafka.recordjson.RecordJsonReader;
import java.io.IOException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** One {@code --set FIELD=JSON}. It replaces the characters of that field and no others. */
record FieldAssignment(String field, JsonPointer path, String json) {
  /** Python writes NaN and Infinity. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  static final class Converter implements ITypeConverter<FieldAssignment> {
    @Override
    public FieldAssignment convert(String text) {
      String[] sides = text.split("=", 2);
      String field = sides[0].strip();
      if (sides.length < 2 || field.isEmpty()) {
        throw new TypeConversionException("write FIELD=JSON, such as 'items[0].count=2'");
      }
      try {
        validate(sides[1]);
      } catch (IOException _) {
        throw new TypeConversionException(
            "'%s' is not JSON; a string needs double quotes, as in 'note=\"gift\"'"
                .formatted(sides[1]));
      }
      return new FieldAssignment(field, pointer(field), sides[1].strip());
    }

    private static JsonPointer pointer(String field) {
      if (field.startsWith("/")) {
        return JsonPointer.compile(field);
      }
      JsonPointer path = JsonPointer.empty();
      for (String name :
          field.replaceAll("\\[(\\d+)]", ".$1").replaceFirst("^\\.", "").split("\\.", -1)) {
        if (name.isEmpty() || name.contains("[")) {
          throw new TypeConversionException(
              "'%s' is not a field; write it like items[0].count or /items/0/count"
                  .formatted(field));
        }
        path = path.appendProperty(name);
      }
      return path;
    }
  }

  private static void validate(String text) throws IOException {
    try (JsonParser in = FACTORY.createParser(text)) {
      if (in.nextToken() == null || in.skipChildren().nextToken() != null) {
        throw new IOException("the value is not one JSON value");
      }
    } catch (JsonProcessingException e) {
      throw new IOException("the value is " + RecordJsonReader.problem(e), e);
    }
  }

  /** Adds the field if its object lacks it. */
  String applyTo(String text) throws IOException {
    if (text.startsWith("\uFEFF{") || text.startsWith("\uFEFF[")) {
      return "\uFEFF" + applyTo(text.substring(1));
    }
    validate(text);
    try (JsonParser in = FACTORY.createParser(text.toCharArray())) {
      in.nextToken();
      for (JsonPointer rest = path; !rest.matches(); rest = rest.tail()) {
        if (!enter(in, rest)) {
          if (!in.hasToken(JsonToken.END_OBJECT) || !rest.tail().matches()) {
            throw new IOException(
                "cannot set " + field + ": the value has no such object or element");
          }
          return add(
              text, (int) in.currentLocation().getCharOffset() - 1, rest.getMatchingProperty());
        }
      }
      int start = (int) in.currentTokenLocation().getCharOffset();
      in.skipChildren().finishToken();
      return text.substring(0, start)
          + json
          + text.substring((int) in.currentLocation().getCharOffset());
    }
  }

  /** Moves from an object or array to the child that the step names, or else to its end. */
  private static boolean enter(JsonParser in, JsonPointer step) throws IOException {
    if (!in.currentToken().isStructStart()) {
      return false;
    }
    for (int index = 0; !in.nextValue().isStructEnd(); index++) {
      String name = in.currentName();
      if (name == null ? step.matchesElement(index) : step.matchesProperty(name)) {
        return true;
      }
      in.skipChildren();
    }
    return false;
  }

  private String add(String text, int closingBrace, String name) {
    String head = text.substring(0, closingBrace).stripTrailing();
    String escaped = new String(JsonStringEncoder.getInstance().quoteAsString(name));
    return "%s%s\"%s\":%s%s"
        .formatted(
            head, head.endsWith("{") ? "" : ",", escaped, json, text.substring(head.length()));
  }
}
