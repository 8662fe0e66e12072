package io.minikafka.broker.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import java.io.IOException;

/** Parses a user's JSON without rounding its numbers. */
final class JsonInput extends JsonParserDelegate {
  /** Holds the longest decimal that {@link AvroFormat} prints. */
  private static final int MAX_DIGITS = 1_300;

  private static final ObjectMapper MAPPER =
      new ObjectMapper(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(JsonOutput.MAX_DEPTH)
                          .maxNumberLength(MAX_DIGITS)
                          .build())
                  .build())
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  private JsonInput(JsonParser parser) {
    super(parser);
  }

  /**
   * @param maxValues limits the heap of the result
   */
  static JsonNode parse(String text, int maxValues) throws IOException {
    try (JsonParser check = MAPPER.createParser(text);
        JsonParser parser = new JsonInput(MAPPER.createParser(text))) {
      check(check, maxValues);
      return MAPPER.readTree(parser);
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      throw new MismatchException(
          "it is not valid JSON"
              + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
              + (text.stripLeading().matches("(?s)[\\[{\"].*")
                  ? ": " + e.getOriginalMessage().replaceFirst("(?s) \\((start marker|for ).*", "")
                  : "; a string needs double quotes"));
    }
  }

  private static void check(JsonParser in, int maxValues) throws IOException {
    int values = 0;
    do {
      JsonToken token = in.nextToken();
      if (token == null) {
        throw new MismatchException("it is empty, which is not valid JSON");
      }
      if ((token.isScalarValue() || token.isStructStart()) && ++values > maxValues) {
        throw new MismatchException("it has too many values; raise the heap size (-Xmx)");
      }
      if (in.getText().codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
        throw new MismatchException("it has a string that is not valid Unicode");
      }
    } while (!in.getParsingContext().inRoot());
    if (in.nextToken() != null) {
      throw new MismatchException("it has more than one JSON value");
    }
  }

  /** A BigDecimal keeps every digit, but has no negative zero. */
  @Override
  public NumberTypeFP getNumberTypeFP() throws IOException {
    return getText().equals("-0.0") ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
  }
}
