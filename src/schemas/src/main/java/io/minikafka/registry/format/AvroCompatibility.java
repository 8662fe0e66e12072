package io.minikafka.registry.format;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.SchemaCompatibility;

/**
 * The Avro specification's rules of schema resolution. {@link SchemaCompatibility} gives the same
 * verdicts, but lists a problem once for each path to it, which takes exponential memory.
 */
final class AvroCompatibility {
  private final Comparison comparison = new Comparison();

  private AvroCompatibility() {}

  static List<Incompatibility> check(Schema reader, Schema writer) {
    var rules = new AvroCompatibility();
    String root = isNamed(reader) ? reader.getName() : "";
    return rules.comparison.run(() -> rules.compare(root, reader, writer));
  }

  private void compare(String path, Schema reader, Schema writer) {
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> compare(path, reader, branch));
    } else if (reader.isUnion()) {
      compareUnion(path, reader, writer);
    } else if (!matches(reader, writer)) {
      comparison.report(
          path,
          reader.getType() == writer.getType()
              ? "the reader calls the type '%s', and has no alias for '%s', its name in the writer"
                  .formatted(reader.getFullName(), writer.getFullName())
              : "%s in the writer cannot be read as %s in the reader"
                  .formatted(writer.getFullName(), reader.getFullName()));
    } else if (isNamed(reader)) {
      comparison.once(
          List.of(reader.getFullName(), writer.getFullName()),
          () -> compareContent(path, reader, writer));
    } else {
      comparison.attempt(() -> compareContent(path, reader, writer)).forEach(comparison::report);
    }
  }

  private void compareUnion(String path, Schema reader, Schema writer) {
    List<Incompatibility> closest = List.of();
    for (Schema branch : reader.getTypes()) {
      comparison.step();
      if (matches(branch, writer)) {
        closest = comparison.attempt(() -> compare(path, branch, writer));
        if (closest.isEmpty()) {
          return;
        }
      }
    }
    if (closest.isEmpty()) {
      comparison.report(
          path,
          "the writer allows " + writer.getFullName() + ", but the union in the reader does not");
    }
    closest.forEach(comparison::report);
  }

  private void compareContent(String path, Schema reader, Schema writer) {
    switch (reader.getType()) {
      case ARRAY -> compare(path + "[]", reader.getElementType(), writer.getElementType());
      case MAP -> compare(path + "{}", reader.getValueType(), writer.getValueType());
      case RECORD -> reader.getFields().forEach(field -> compareField(path, field, writer));
      case ENUM -> {
        comparison.step(writer.getEnumSymbols().size());
        for (String symbol : writer.getEnumSymbols()) {
          if (reader.getEnumDefault() == null && !reader.hasEnumSymbol(symbol)) {
            comparison.report(
                path,
                "the writer has the symbol '"
                    + symbol
                    + "', but the enum in the reader has neither it nor a default");
          }
        }
      }
      case FIXED -> {
        if (reader.getFixedSize() != writer.getFixedSize()) {
          comparison.differs(path, "the size", reader.getFixedSize(), writer.getFixedSize());
        }
      }
      default -> {}
    }
  }

  private void compareField(String parent, Field field, Schema writer) {
    String path = Comparison.child(parent, field.name());
    comparison.step(1 + field.aliases().size());
    List<Field> written =
        Stream.concat(Stream.of(field.name()), field.aliases().stream())
            .map(writer::getField)
            .filter(Objects::nonNull)
            .toList();
    if (written.size() > 1) {
      comparison.report(
          path, "its name and aliases in the reader match more than once in the writer");
    } else if (written.size() == 1) {
      compare(path, field.schema(), written.getFirst().schema());
    } else if (!field.hasDefaultValue()) {
      comparison.report(
          path, "the field is missing from the writer and has no default in the reader");
    }
  }

  private static boolean matches(Schema reader, Schema writer) {
    Schema.Type from = writer.getType();
    if (reader.getType() == from) {
      return !isNamed(reader) || SchemaCompatibility.schemaNameEquals(reader, writer);
    }
    return switch (reader.getType()) {
      case LONG -> from == Schema.Type.INT;
      case FLOAT -> from == Schema.Type.INT || from == Schema.Type.LONG;
      case DOUBLE ->
          from == Schema.Type.INT || from == Schema.Type.LONG || from == Schema.Type.FLOAT;
      case STRING -> from == Schema.Type.BYTES;
      case BYTES -> from == Schema.Type.STRING;
      default -> false;
    };
  }

  static boolean isNamed(Schema schema) {
    Schema.Type type = schema.getType();
    return type == Schema.Type.RECORD || type == Schema.Type.ENUM || type == Schema.Type.FIXED;
  }
}
