package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.minikafka.registry.format.Subschema.Kind;
import io.minikafka.text.CountedText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares JSON Schema's keywords for objects and arrays. */
final class JsonContainerRules {
  private static final String ADDITIONAL = "additionalProperties";

  interface Comparer {
    void compare(String path, Subschema reader, Subschema writer);
  }

  private final Comparison comparison;
  private final JsonValueRules values;
  private final Comparer members;
  private final Map<String, Pattern> patterns = new HashMap<>();

  JsonContainerRules(Comparison comparison, JsonValueRules values, Comparer members) {
    this.comparison = comparison;
    this.values = values;
    this.members = members;
  }

  void objects(String path, Subschema reader, Subschema writer) {
    values.range(path, reader, writer, "minProperties", "maxProperties");
    additional(path, Comparison.child(path, "*"), reader, ADDITIONAL, writer, ADDITIONAL);
    dependencies(path, reader, writer);
    unevaluated(path, reader, writer, "unevaluatedProperties");
    JsonNode read = reader.get("properties");
    JsonNode written = writer.get("properties");
    comparison.step(read.size() + written.size());
    Set<String> required = names(reader.get("required"));
    Set<String> present = names(writer.get("required"));
    read.forEachEntry((name, schema) -> {
      String at = Comparison.child(path, name);
      Subschema property = reader.child(schema);
      if (written.has(name)) {
        members.compare(at, property, writer.child(written.path(name)));
      } else {
        added(at, property, undeclared(writer, name, writer.hasOnlyUsualKeywords()), ADDITIONAL);
      }
      if (required.contains(name)
          && !(written.has(name) && present.contains(name))
          && !property.hasDefault()) {
        comparison.report(
            at, "the reader requires the property and has no default, but the writer may omit it");
      }
    });
    written.forEachEntry((name, schema) -> {
      if (!read.has(name)) {
        removed(Comparison.child(path, name), undeclared(reader, name, true), writer.child(schema));
      }
    });
  }

  /** The schema of a property that is not among the object's properties. */
  private Subschema undeclared(Subschema object, String name, boolean useUnevaluated) {
    JsonNode byPattern = object.get("patternProperties");
    for (var entry : byPattern.properties()) {
      comparison.step();
      if (patterns
          .computeIfAbsent(entry.getKey(), Pattern::compile)
          .matcher(new CountedText(name, comparison::step))
          .find()) {
        return object.child(entry.getValue());
      }
    }
    // Confluent treats an object with patterns as closed, unless it has a schema for other names.
    JsonNode other = rest(object, ADDITIONAL, "unevaluatedProperties", useUnevaluated);
    return object.child(byPattern.isEmpty() || other.isObject() ? other : BooleanNode.FALSE);
  }

  private static JsonNode rest(
      Subschema schema, String additional, String unevaluated, boolean useUnevaluated) {
    JsonNode rest = schema.get(additional);
    return useUnevaluated && !rest.isObject() && rest.asBoolean(true)
        ? schema.get(unevaluated)
        : rest;
  }

  private void added(String path, Subschema reader, Subschema undeclared, String keyword) {
    if (undeclared.kind() == Kind.ANYTHING && reader.kind() != Kind.ANYTHING) {
      comparison.report(
          path,
          "the reader restricts it, but the writer allows any value there, because it neither declares it nor sets "
              + keyword
              + " to false");
    } else {
      members.compare(path, reader, undeclared);
    }
  }

  private void removed(String path, Subschema undeclared, Subschema writer) {
    if (undeclared.kind() == Kind.NOTHING && writer.kind() != Kind.NOTHING) {
      comparison.report(path, "the writer declares it, but the reader does not allow it");
    } else {
      members.compare(path, undeclared, writer);
    }
  }

  private void additional(
      String path,
      String memberPath,
      Subschema reader,
      String readKey,
      Subschema writer,
      String writtenKey) {
    JsonNode read = reader.get(readKey);
    JsonNode written = writer.get(writtenKey);
    if (read.isObject() && written.isObject()) {
      members.compare(memberPath, reader.child(read), writer.child(written));
    } else if (written.asBoolean(true) && (read.isObject() || !read.asBoolean(true))) {
      values.differs(path, reader, writer, readKey);
    }
  }

  private void dependencies(String path, Subschema reader, Subschema writer) {
    for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
      for (var entry : reader.get(keyword).properties()) {
        comparison.step();
        JsonNode read = entry.getValue();
        String same = read.isArray() ? "dependentRequired" : "dependentSchemas";
        JsonNode written =
            writer
                .get(writer.get(same).has(entry.getKey()) ? same : "dependencies")
                .path(entry.getKey());
        if (!read.isArray() && (written.isObject() || written.isBoolean())) {
          members.compare(path, reader.child(read), writer.child(written));
        } else if (!read.isArray() || !names(written).containsAll(names(read))) {
          comparison.report(
              Comparison.child(path, entry.getKey()),
              "the property has a dependency in the reader that it does not have in the writer");
        }
      }
    }
  }

  private Set<String> names(JsonNode array) {
    comparison.step(array.size());
    return array.isArray()
        ? array.valueStream().map(JsonNode::asText).collect(Collectors.toSet())
        : Set.of();
  }

  void arrays(String path, Subschema reader, Subschema writer) {
    values.range(path, reader, writer, "minItems", "maxItems");
    unevaluated(path, reader, writer, "unevaluatedItems");
    contains(path, reader, writer);
    if (reader.get("uniqueItems").asBoolean() && !writer.get("uniqueItems").asBoolean()) {
      values.differs(path, reader, writer, "uniqueItems");
    }
    if (hasItemSchema(reader) && hasItemSchema(writer)) {
      members.compare(
          path + "[]", reader.child(reader.get("items")), writer.child(writer.get("items")));
    } else if (hasItemSchema(reader)) {
      comparison.report(path, "the reader has one schema for all items, but the writer does not");
    }
    additional(path, path + "[]", reader, afterTuple(reader), writer, afterTuple(writer));
    List<Subschema> read = tuple(reader);
    List<Subschema> written = tuple(writer);
    comparison.step(read.size() + written.size());
    for (int i = 0; i < Math.max(read.size(), written.size()); i++) {
      String at = path + "[" + i + "]";
      if (i >= written.size()) {
        added(
            at,
            read.get(i),
            writer.child(
                rest(
                    writer, afterTuple(writer), "unevaluatedItems", writer.hasOnlyUsualKeywords())),
            afterTuple(writer));
      } else if (i >= read.size()) {
        removed(
            at,
            reader.child(rest(reader, afterTuple(reader), "unevaluatedItems", true)),
            written.get(i));
      } else {
        members.compare(at, read.get(i), written.get(i));
      }
    }
  }

  private void contains(String path, Subschema reader, Subschema writer) {
    values.upperLimit(path, reader, writer, "maxContains");
    int read = minContains(reader);
    int written = minContains(writer);
    if (read > written) {
      comparison.differs(path, "minContains", read, written < 0 ? "not set" : written);
    } else if (read >= 0) {
      checkNotOverlooked(path, reader, writer, "contains");
    }
  }

  /** -1 if there is no minimum. */
  private static int minContains(Subschema array) {
    return array.get("minContains").asInt(array.isRecent() && array.has("contains") ? 1 : -1);
  }

  private void unevaluated(String path, Subschema reader, Subschema writer, String keyword) {
    if (!reader.has(keyword)) {
      return;
    }
    JsonNode read = reader.get(keyword);
    JsonNode written = writer.get(keyword);
    if (written.isMissingNode() || (written.asBoolean() && !read.asBoolean())) {
      values.differs(path, reader, writer, keyword);
    } else {
      members.compare(Comparison.child(path, keyword), reader.child(read), writer.child(written));
      checkNotOverlooked(path, reader, writer, keyword);
    }
  }

  private void checkNotOverlooked(String path, Subschema reader, Subschema writer, String keyword) {
    if (writer.isRecent()
        && !writer.hasOnlyUsualKeywords()
        && (!reader.isRecent() || reader.hasOnlyUsualKeywords())) {
      comparison.report(
          path,
          keyword
              + " does not count in the writer, where it stands beside $defs or an unknown keyword");
    }
  }

  private static boolean hasItemSchema(Subschema array) {
    return array.has("items")
        && !array.get("items").isArray()
        && !afterTuple(array).equals("items");
  }

  private static List<Subschema> tuple(Subschema array) {
    JsonNode items = array.get(array.has("prefixItems") ? "prefixItems" : "items");
    return items.isArray() ? items.valueStream().map(array::child).toList() : List.of();
  }

  /** The keyword for the items that follow those of the tuple. */
  private static String afterTuple(Subschema array) {
    return array.has("prefixItems") || (array.isRecent() && array.get("items").isBoolean())
        ? "items"
        : "additionalItems";
  }
}
