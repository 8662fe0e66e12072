package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One constraint of a JSON Schema. An object with several, such as a type and an enum, becomes an
 * allOf of them, and a list of types becomes an anyOf. Two subschemas are equal if they are the
 * same constraint at the same place.
 */
final class Subschema {
  enum Kind {
    ANYTHING("any value"),
    NOTHING("no value"),
    NULL("null"),
    BOOLEAN("a boolean"),
    INTEGER("an integer"),
    NUMBER("a number"),
    STRING("a string"),
    ARRAY("an array"),
    OBJECT("an object"),
    ENUM("an enum"),
    CONST("a const"),
    NOT("a 'not'"),
    IF("an 'if'"),
    REF("a $ref"),
    ALL_OF("an allOf"),
    ANY_OF("an anyOf"),
    ONE_OF("a oneOf");

    private final String description;

    Kind(String description) {
      this.description = description;
    }
  }

  /** Without a type, these keywords imply one. */
  private static final Map<Kind, List<String>> KEYWORDS =
      new TreeMap<>(
          Map.of(
              Kind.NUMBER,
                  List.of(
                      "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"),
              Kind.STRING, List.of("minLength", "maxLength", "pattern", "format"),
              Kind.ARRAY,
                  List.of(
                      "items",
                      "prefixItems",
                      "additionalItems",
                      "minItems",
                      "maxItems",
                      "uniqueItems",
                      "contains",
                      "unevaluatedItems"),
              Kind.OBJECT,
                  List.of(
                      "properties",
                      "required",
                      "minProperties",
                      "maxProperties",
                      "dependencies",
                      "dependentRequired",
                      "dependentSchemas",
                      "patternProperties",
                      "additionalProperties",
                      "propertyNames",
                      "unevaluatedProperties"),
              Kind.ENUM, List.of("enum"),
              Kind.CONST, List.of("const"),
              Kind.NOT, List.of("not"),
              Kind.IF, List.of("if", "then", "else")));

  private static final Set<String> USUAL_KEYWORDS =
      Stream.concat(
              KEYWORDS.values().stream().flatMap(List::stream),
              Stream.of(
                  "$schema",
                  "$id",
                  "$ref",
                  "type",
                  "title",
                  "description",
                  "default",
                  "allOf",
                  "anyOf",
                  "oneOf",
                  "minContains",
                  "maxContains",
                  "readOnly",
                  "writeOnly"))
          .collect(Collectors.toUnmodifiableSet());

  private final Kind kind;
  private final JsonNode json;
  private final JsonDocuments documents;

  /** The keyword that lists the parts; empty if they are the constraints of this object. */
  private final String keyword;

  private Subschema(Kind kind, JsonNode json, JsonDocuments documents, String keyword) {
    this.kind = kind;
    this.json = json;
    this.documents = documents;
    this.keyword = keyword;
  }

  static Subschema of(JsonNode json, JsonDocuments documents) {
    var whole = new Subschema(Kind.ALL_OF, json, documents, "");
    List<Subschema> parts = whole.constraints();
    return switch (parts.size()) {
      case 0 -> whole.as(json.asBoolean(true) ? Kind.ANYTHING : Kind.NOTHING);
      case 1 -> parts.getFirst();
      default -> whole;
    };
  }

  private List<Subschema> constraints() {
    List<Subschema> parts = new ArrayList<>();
    if (has("$ref")) {
      parts.add(as(Kind.REF));
      if (!isRecent()) {
        return parts;
      }
    }
    List<Kind> types = types();
    if (get("type").isArray()) {
      parts.add(new Subschema(Kind.ANY_OF, json, documents, "type"));
    } else {
      types.forEach(type -> parts.add(as(type)));
    }
    KEYWORDS.forEach((implied, keywords) -> {
      boolean declared =
          types.contains(implied) || (implied == Kind.NUMBER && types.contains(Kind.INTEGER));
      if (!declared && keywords.stream().anyMatch(this::constrains)) {
        parts.add(as(implied));
      }
    });
    addCombination(parts, Kind.ALL_OF, "allOf");
    addCombination(parts, Kind.ANY_OF, "anyOf");
    addCombination(parts, Kind.ONE_OF, "oneOf");
    return parts;
  }

  private boolean constrains(String name) {
    if (!has(name) || !isRecent()) {
      return has(name);
    }
    return switch (name) {
      case "format", "then", "else" -> false;
      case "properties", "patternProperties" -> !get(name).isEmpty();
      default -> true;
    };
  }

  private void addCombination(List<Subschema> parts, Kind combination, String name) {
    if (has(name)) {
      parts.add(new Subschema(combination, json, documents, name));
    }
  }

  private List<Kind> types() {
    JsonNode type = get("type");
    return (type.isTextual() ? Stream.of(type) : type.valueStream())
        .map(name -> Kind.valueOf(name.asText().toUpperCase(Locale.ROOT)))
        .distinct()
        .toList();
  }

  private Subschema as(Kind other) {
    return new Subschema(other, json, documents, "");
  }

  Kind kind() {
    return kind;
  }

  /** Whether the draft is 2019-09 or later. */
  boolean isRecent() {
    return documents.draft(json).atLeast(JsonDraft.V2019);
  }

  boolean isCombination() {
    return kind == Kind.ALL_OF || kind == Kind.ANY_OF || kind == Kind.ONE_OF;
  }

  /** What a combination combines. */
  List<Subschema> parts() {
    return switch (keyword) {
      case "" -> constraints();
      case "type" -> types().stream().map(this::as).toList();
      default -> documents.distinct(get(keyword)).stream().map(this::child).toList();
    };
  }

  /**
   * The parts as Confluent counts them. In recent drafts, each constraint of a part is one. Equal
   * parts count once.
   */
  List<Subschema> flatParts() {
    Set<Object> seen = new HashSet<>();
    return parts().stream()
        .flatMap(part ->
            isRecent() && part.kind == Kind.ALL_OF && part.keyword.isEmpty()
                ? part.parts().stream()
                : Stream.of(part))
        .filter(part -> seen.add(part.content()))
        .toList();
  }

  /** Equal for two constraints that have the same type and limits, wherever they stand. */
  private Object content() {
    if (isCombination() || kind == Kind.REF) {
      return this;
    }
    Map<String, Object> content = new HashMap<>();
    if (json.isBoolean() || types().contains(kind)) {
      content.put("type", kind);
    }
    for (String name : keywords(kind)) {
      if (constrains(name) && !hasNoEffect(name)) {
        content.put(name, get(name));
      }
    }
    return content;
  }

  private boolean hasNoEffect(String name) {
    return switch (name) {
      case "format" -> !documents.draft(json).hasFormat(get(name).asText());
      case "uniqueItems" -> !get(name).asBoolean();
      case "additionalItems", "additionalProperties" -> get(name).asBoolean();
      default -> false;
    };
  }

  private static List<String> keywords(Kind kind) {
    return KEYWORDS.getOrDefault(kind == Kind.INTEGER ? Kind.NUMBER : kind, List.of());
  }

  private boolean limits(Kind type) {
    return keywords(type).stream().anyMatch(this::constrains);
  }

  boolean hasOnePart() {
    return get(keyword).size() == 1 && flatParts().size() == 1;
  }

  /**
   * Confluent overlooks unevaluatedProperties and the like beside other keywords, such as $defs.
   */
  boolean hasOnlyUsualKeywords() {
    return json.propertyStream()
        .map(Map.Entry::getKey)
        .allMatch(name -> USUAL_KEYWORDS.contains(name) && has(name));
  }

  /** In recent drafts, Confluent compares such a list of types only with another like it. */
  boolean isCompoundTypeList() {
    if (!isRecent() || !keyword.equals("type")) {
      return false;
    }
    return (limits(Kind.ARRAY) && limits(Kind.OBJECT))
        || (Stream.of(
                    "const",
                    "format",
                    "readOnly",
                    "writeOnly",
                    "contains",
                    "if",
                    "not",
                    "allOf",
                    "anyOf",
                    "oneOf")
                .anyMatch(this::has)
            && Stream.of(Kind.STRING, Kind.NUMBER, Kind.ARRAY, Kind.OBJECT).anyMatch(this::limits));
  }

  /** In recent drafts, Confluent ignores a default that is null or stands beside a $ref. */
  boolean hasDefault() {
    return has("default") && !(isRecent() && (kind == Kind.REF || get("default").isNull()));
  }

  /** What a $ref refers to; otherwise this. */
  Subschema resolve() {
    return kind == Kind.REF ? child(documents.target(json)) : this;
  }

  /** A missing node allows any value. */
  Subschema child(JsonNode schema) {
    return of(schema, documents);
  }

  boolean has(String name) {
    return json.has(name) && documents.draft(json).has(name) && !isOverriddenByItems(name);
  }

  /** Beside one schema for all items, {@code "additionalItems": false} forbids nothing. */
  private boolean isOverriddenByItems(String name) {
    return name.equals("additionalItems")
        && json.path(name).isBoolean()
        && json.has("items")
        && !json.path("items").isArray();
  }

  JsonNode get(String name) {
    return has(name) ? json.path(name) : MissingNode.getInstance();
  }

  String describe() {
    if (!isCombination() || keyword.endsWith("Of")) {
      return kind.description;
    }
    return parts().stream()
        .map(Subschema::describe)
        .collect(Collectors.joining(keyword.isEmpty() ? " with " : " or "));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Equal JSON can have another meaning in another document.
  public boolean equals(@Nullable Object object) {
    return object instanceof Subschema other
        && json == other.json
        && kind == other.kind
        && keyword.equals(other.keyword);
  }

  @Override
  public int hashCode() {
    return 31 * System.identityHashCode(json) + kind.hashCode();
  }
}
