package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Pattern;

/** The versions of JSON Schema. */
enum JsonDraft {
  V4,
  V6,
  V7,
  V2019,
  V2020;

  private static final Pattern DECORATION =
      Pattern.compile("^https?://json-schema.org/|/schema#?$");

  static JsonDraft of(JsonNode document, JsonDraft otherwise) {
    return switch (DECORATION.matcher(document.path("$schema").asText()).replaceAll("")) {
      case "draft-04" -> V4;
      case "draft-06" -> V6;
      case "draft-07" -> V7;
      case "draft/2019-09" -> V2019;
      case "draft/2020-12" -> V2020;
      default -> otherwise;
    };
  }

  /** False for a keyword of other drafts, which this one ignores. */
  boolean has(String keyword) {
    return switch (keyword) {
      case "const", "contains", "propertyNames", "$id" -> atLeast(V6);
      case "if", "then", "else", "readOnly", "writeOnly" -> atLeast(V7);
      case "prefixItems",
          "dependentRequired",
          "dependentSchemas",
          "unevaluatedItems",
          "unevaluatedProperties",
          "$defs" ->
          atLeast(V2019);
      case "dependencies", "additionalItems" -> !atLeast(V2019);
      default -> true;
    };
  }

  /** Whether a validator of this draft is expected to know the format. */
  boolean hasFormat(String format) {
    return switch (format) {
      case "date-time", "email", "hostname", "ipv4", "ipv6", "uri" -> true;
      case "json-pointer", "uri-reference", "uri-template" -> atLeast(V6);
      case "date", "time", "regex", "relative-json-pointer" -> atLeast(V7);
      default -> false;
    };
  }

  boolean atLeast(JsonDraft other) {
    return compareTo(other) >= 0;
  }
}
