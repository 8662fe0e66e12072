package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** A subject, and a schema for it. */
final class SchemaParameters {
  enum Type {
    AVRO,
    PROTOBUF,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      description = "Subject name, usually TOPIC-value or TOPIC-key.")
  String subject = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The schema, or - for standard input.")
  String file = "";

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description = "avro, protobuf or json. Default: inferred from the file's name and content.")
  @Nullable Type type;

  @Option(
      names = "--reference",
      paramLabel = "NAME=SUBJECT[@VERSION]",
      converter = ReferenceConverter.class,
      description =
          "A registered schema that this one imports as NAME. Repeatable. Default version: the latest.")
  List<SchemaReference> references = List.of();

  @Option(
      names = "--normalize",
      description = "Ignore differences in order and spelling that keep the meaning.")
  boolean normalize;

  SchemaDefinition read() throws IOException {
    String name = file.equals("-") ? "standard input" : file;
    String text =
        file.equals("-") ? TextInput.read(name, System.in) : TextInput.read(Path.of(file));
    return SchemaInput.definition(type == null ? "" : type.name(), name, text)
        .addAllReferences(references)
        .build();
  }

  static final class ReferenceConverter implements ITypeConverter<SchemaReference> {
    @Override
    public SchemaReference convert(String text) {
      try {
        return SchemaInput.reference(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
