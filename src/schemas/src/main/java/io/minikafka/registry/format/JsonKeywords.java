package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Checks the values of a JSON Schema's keywords, in every subschema that the root uses. The
 * meta-schemas are stricter than Confluent's registry, and would refuse schemas that are in use.
 */
final class JsonKeywords {
  private static final Set<String> TYPES =
      Set.of("null", "boolean", "integer", "number", "string", "array", "object");

  /** Compiling a pattern can take quadratic time. */
  private static final int MAX_PATTERN_CHARS = 10_000;

  /** Computing with a number such as 1e-99999999 takes minutes. */
  private static final int MAX_SCALE = 1_000;

  private final JsonDocuments documents;
  private final Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<JsonNode> refs = new ArrayDeque<>();

  private JsonKeywords(JsonDocuments documents) {
    this.documents = documents;
  }

  static void check(JsonNode root, JsonDocuments documents) {
    var keywords = new JsonKeywords(documents);
    keywords.schema("", root);
    while (!keywords.refs.isEmpty()) {
      JsonNode ref = keywords.refs.remove();
      keywords.schema(ref.path("$ref").asText(), documents.target(ref));
    }
  }

  private void schema(String path, JsonNode schema) {
    expect(schema.isObject() || schema.isBoolean(), path, "an object, true or false");
    if (!seen.add(schema)) {
      return;
    }
    JsonDraft draft = documents.draft(schema);
    if (schema.has("$ref")) {
      expect(schema.path("$ref").isTextual(), Comparison.child(path, "$ref"), "a string");
      refs.add(schema);
      if (!draft.atLeast(JsonDraft.V2019)) {
        return;
      }
    }
    schema.forEachEntry((keyword, value) -> {
      if (draft.has(keyword)) {
        keyword(Comparison.child(path, keyword), keyword, value, draft);
      }
    });
  }

  private void keyword(String path, String keyword, JsonNode value, JsonDraft draft) {
    switch (keyword) {
      case "type" ->
          expect(
              (value.isArray() ? value.valueStream() : Stream.of(value))
                  .allMatch(type -> type.isTextual() && TYPES.contains(type.asText())),
              path,
              "null, boolean, integer, number, string, array or object");
      case "title", "description", "format", "$id" -> expect(value.isTextual(), path, "a string");
      case "uniqueItems", "readOnly", "writeOnly" ->
          expect(value.isBoolean(), path, "true or false");
      case "enum" -> expect(value.isArray(), path, "an array");
      case "required" -> names(path, value);
      case "minLength",
          "maxLength",
          "minItems",
          "maxItems",
          "minProperties",
          "maxProperties",
          "minContains",
          "maxContains" -> {
        number(path, value);
        expect(value.canConvertToExactIntegral(), path, "an integer");
      }
      case "minimum", "maximum", "multipleOf" -> number(path, value);
      case "exclusiveMinimum", "exclusiveMaximum" -> {
        if (draft == JsonDraft.V4) {
          expect(value.isBoolean(), path, "true or false in draft 4");
        } else {
          number(path, value);
        }
      }
      case "pattern" -> {
        expect(value.isTextual(), path, "a string");
        pattern(path, value.asText());
      }
      case "not",
          "if",
          "then",
          "else",
          "contains",
          "propertyNames",
          "additionalItems",
          "additionalProperties",
          "unevaluatedItems",
          "unevaluatedProperties" ->
          schema(path, value);
      case "allOf", "anyOf", "oneOf", "prefixItems" -> schemas(path, value);
      case "items" -> {
        if (value.isArray() && !draft.atLeast(JsonDraft.V2019)) {
          schemas(path, value);
        } else {
          expect(
              !value.isArray(), path, "one schema; use prefixItems of draft 2020-12 for a tuple");
          schema(path, value);
        }
      }
      case "properties",
          "patternProperties",
          "dependencies",
          "dependentRequired",
          "dependentSchemas",
          "$defs" -> {
        expect(value.isObject(), path, "an object");
        value.forEachEntry(
            (name, member) -> member(Comparison.child(path, name), keyword, name, member));
      }
      default -> {}
    }
  }

  private void member(String path, String keyword, String name, JsonNode value) {
    if (keyword.equals("patternProperties")) {
      pattern(path, name);
    }
    if (keyword.equals("dependentRequired")
        || (keyword.equals("dependencies") && value.isArray())) {
      names(path, value);
    } else {
      schema(path, value);
    }
  }

  private void schemas(String path, JsonNode value) {
    expect(value.isArray(), path, "an array");
    for (int i = 0; i < value.size(); i++) {
      schema(path + "[" + i + "]", value.path(i));
    }
  }

  private static void names(String path, JsonNode value) {
    expect(
        value.isArray() && value.valueStream().allMatch(JsonNode::isTextual),
        path,
        "an array of strings");
  }

  private static void number(String path, JsonNode value) {
    expect(value.isNumber(), path, "a number");
    expect(
        Math.abs((long) value.decimalValue().scale()) <= MAX_SCALE,
        path,
        "a number of at most " + MAX_SCALE + " digits");
  }

  private static void pattern(String path, String pattern) {
    expect(
        pattern.length() <= MAX_PATTERN_CHARS,
        path,
        "at most " + MAX_PATTERN_CHARS + " characters long");
    try {
      var _ = Pattern.compile(pattern);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          path + " is not a regular expression: " + e.getDescription(), e);
    }
  }

  private static void expect(boolean valid, String path, String what) {
    Limits.require(valid, "%s must be %s", path.isEmpty() ? "it" : path, what);
  }
}
