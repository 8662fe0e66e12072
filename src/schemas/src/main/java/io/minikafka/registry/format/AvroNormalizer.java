package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Sorts an Avro schema's properties and aliases, and gives each default one spelling. Defaults are
 * checked here, because Avro's own check takes exponential time with nested unions.
 */
final class AvroNormalizer {
  private static final int MAX_STEPS = 1_000_000;
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final boolean strict;
  private int steps;

  private AvroNormalizer(boolean strict) {
    this.strict = strict;
  }

  /**
   * @param strict refuses an invalid default, which otherwise stays as it is
   */
  static String normalize(Schema schema, String canonical, boolean strict) {
    JsonNode json = JsonText.parse(canonical);
    new AvroNormalizer(strict).visit(schema, json);
    return JsonText.printSorted(json);
  }

  private void visit(Schema schema, JsonNode json) {
    if (json.isTextual()) {
      return;
    }
    if (AvroCompatibility.isNamed(schema) && json.get("aliases") instanceof ArrayNode aliases) {
      sort(aliases, schema.getNamespace() == null ? "" : schema.getNamespace() + ".");
    }
    switch (schema.getType()) {
      case ARRAY -> visit(schema.getElementType(), json.path("items"));
      case MAP -> visit(schema.getValueType(), json.path("values"));
      case UNION -> {
        for (int i = 0; i < json.size(); i++) {
          visit(schema.getTypes().get(i), json.path(i));
        }
      }
      case RECORD ->
          schema
              .getFields()
              .forEach(
                  field -> visitField(field, (ObjectNode) json.path("fields").path(field.pos())));
      default -> {}
    }
  }

  private void visitField(Schema.Field field, ObjectNode json) {
    visit(field.schema(), json.path("type"));
    if (json.get("aliases") instanceof ArrayNode aliases) {
      sort(aliases, "");
    }
    if (json.has("default")) {
      JsonNode value = convert(field.schema(), json.path("default"));
      Limits.require(
          value != null || !strict,
          "the default of the field '%s' does not have the field's type",
          field.name());
      json.set("default", Objects.requireNonNullElse(value, json.path("default")));
    }
  }

  private static void sort(ArrayNode aliases, String namespace) {
    List<String> sorted =
        aliases
            .valueStream()
            .map(JsonNode::asText)
            .sorted(Comparator.comparing(name -> name.contains(".") ? name : namespace + name))
            .toList();
    aliases.removeAll();
    sorted.forEach(aliases::add);
  }

  /** Null if the value does not have the type. */
  private @Nullable JsonNode convert(Schema type, JsonNode value) {
    step();
    return switch (type.getType()) {
      case NULL -> value.isNull() ? value : null;
      case BOOLEAN -> value.isBoolean() ? value : null;
      case INT -> value.isInt() ? value : null;
      case LONG -> value.isInt() || value.isLong() ? value : null;
      case STRING, BYTES, FIXED, ENUM -> value.isTextual() ? value : null;
      case FLOAT, DOUBLE -> {
        if (!value.isNumber()) {
          yield NOT_FINITE.contains(value.asText()) ? value : null;
        }
        yield type.getType() == Schema.Type.FLOAT
            ? FloatNode.valueOf(value.floatValue())
            : DoubleNode.valueOf(value.doubleValue());
      }
      case UNION ->
          type.getTypes().stream()
              .map(branch -> convert(branch, value))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      case ARRAY -> value.isArray() ? convertArray(type, value) : null;
      case MAP, RECORD -> value.isObject() ? convertObject(type, value) : null;
    };
  }

  private @Nullable JsonNode convertArray(Schema type, JsonNode value) {
    ArrayNode result = JsonNodeFactory.instance.arrayNode();
    for (JsonNode item : value) {
      JsonNode converted = convert(type.getElementType(), item);
      if (converted == null) {
        return null;
      }
      result.add(converted);
    }
    return result;
  }

  private @Nullable JsonNode convertObject(Schema type, JsonNode value) {
    Map<String, Schema> members = new HashMap<>();
    if (type.getType() == Schema.Type.MAP) {
      value.forEachEntry((key, _) -> members.put(key, type.getValueType()));
    } else {
      for (Schema.Field field : type.getFields()) {
        step();
        if (value.has(field.name()) || !field.hasDefaultValue()) {
          members.put(field.name(), field.schema());
        }
      }
    }
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    for (var member : members.entrySet()) {
      JsonNode converted = convert(member.getValue(), value.path(member.getKey()));
      if (converted == null) {
        return null;
      }
      result.set(member.getKey(), converted);
    }
    return result;
  }

  private void step() {
    Limits.require(++steps <= MAX_STEPS, "its defaults are too complex to check");
  }
}
