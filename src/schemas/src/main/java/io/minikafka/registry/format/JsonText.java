package io.minikafka.registry.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads and prints the JSON of a schema. Numbers keep their digits. */
final class JsonText {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
              JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  private JsonText() {}

  interface TokenVisitor {
    void visit(JsonParser in) throws IOException;
  }

  /** Checks the syntax and the depth, without building a tree. */
  static void scan(String text, boolean allowComments, TokenVisitor visitor) {
    try (JsonParser in = MAPPER.createParser(text)) {
      in.configure(JsonParser.Feature.ALLOW_COMMENTS, allowComments);
      do {
        Limits.require(in.nextToken() != null, "it is empty");
        Limits.checkDepth(in.getParsingContext().getNestingDepth(), Limits.JSON_DEPTH);
        visitor.visit(in);
      } while (!in.getParsingContext().inRoot());
      Limits.require(in.nextToken() == null, "it has more than one JSON value");
    } catch (JsonProcessingException e) {
      throw invalid(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode parse(String text) {
    scan(text, false, _ -> {});
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw invalid(e);
    }
  }

  /** With the keys of every object in order. */
  static String printSorted(JsonNode json) {
    try {
      return MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED).writeValueAsString(json);
    } catch (JsonProcessingException e) {
      throw invalid(e);
    }
  }

  private static IllegalArgumentException invalid(JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    return new IllegalArgumentException(
        "it is not valid JSON"
            + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
            + ": "
            + e.getOriginalMessage()
                .replaceFirst("(?s) \\((start marker|for |not recognized).*", ""),
        e);
  }
}
