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
import java.math.BigDecimal;

/** Parses a user's JSON without rounding its numbers. */
final class JsonInput extends JsonParserDelegate {
  /**
   * Callers allow one JSON value for this many bytes of their payload limit. A parsed value takes
   * about 100 bytes of heap, so a parsed document takes up to three times that limit.
   */
  static final int BYTES_PER_VALUE = 32;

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
      if (token == JsonToken.VALUE_NUMBER_FLOAT) {
        checkNumber(in);
      }
    } while (!in.getParsingContext().inRoot());
    if (in.nextToken() != null) {
      throw new MismatchException("it has more than one JSON value");
    }
  }

  private static void checkNumber(JsonParser in) throws IOException {
    try {
      checkDigits(in.getText());
    } catch (MismatchException e) {
      MismatchException failure = e;
      for (var at = in.getParsingContext(); !at.inRoot(); at = at.getParent()) {
        failure =
            at.inArray()
                ? failure.inElement(at.getCurrentIndex())
                : failure.inField(at.getCurrentName());
      }
      throw failure;
    }
  }

  /** Computing with a number such as 4e73920815 takes minutes. */
  static void checkDigits(String number) throws MismatchException {
    boolean hasExponent = number.contains("e") || number.contains("E");
    try {
      if (number.length() > MAX_DIGITS
          || (hasExponent && Math.abs((long) new BigDecimal(number).scale()) > MAX_DIGITS)) {
        throw new MismatchException("the number has more than " + MAX_DIGITS + " digits");
      }
    } catch (NumberFormatException _) {
      // Text that is not a number is left to the parser.
    }
  }

  /** A BigDecimal keeps every digit, but has no negative zero. */
  @Override
  public NumberTypeFP getNumberTypeFP() throws IOException {
    return getText().equals("-0.0") ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
  }
}
