package io.minikafka.cli.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaReference;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads schemas and references as people write them. The broker does the parsing. */
public final class SchemaInput {
  private static final Pattern REFERENCE =
      Pattern.compile("(?:([^=]+)=)?([^=]+?)(?:@(?:latest|([0-9]{1,9})))?");

  /** Avro allows any of these as an attribute, but a schema that has one also has an Avro type. */
  private static final List<String> JSON_SCHEMA_KEYS =
      List.of("$schema", "$id", "$ref", "properties", "oneOf", "anyOf", "allOf");

  private SchemaInput() {}

  /**
   * @param type empty to infer it from the file's name, and then from the text
   * @param source the name of the file, or what errors call the text
   */
  public static SchemaDefinition.Builder definition(String type, String source, String text)
      throws IOException {
    if (text.isBlank()) {
      throw new IOException(source + " is empty");
    }
    return SchemaDefinition.newBuilder()
        .setText(text)
        .setType(
            type.isEmpty() ? inferType(source.toLowerCase(Locale.ROOT), text) : constant(type));
  }

  private static String inferType(String name, String text) throws IOException {
    if (name.endsWith(".avsc") || name.endsWith(".proto")) {
      return name.endsWith(".avsc") ? "AVRO" : "PROTOBUF";
    }
    if (name.endsWith(".avdl") || name.endsWith(".avpr")) {
      throw new IOException("Avro IDL and protocols are not schemas; convert them to .avsc files");
    }
    try {
      JsonNode root =
          JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build().readTree(text);
      String type = root.path("type").asText();
      boolean isJson =
          type.matches("object|integer|number")
              || (!type.matches("record|enum|fixed")
                  && JSON_SCHEMA_KEYS.stream().anyMatch(root::has));
      return isJson ? "JSON" : "AVRO";
    } catch (JsonProcessingException _) {
      // Malformed JSON must get the error of a JSON parser.
      return name.endsWith(".json") || "{[\"".indexOf(text.strip().charAt(0)) >= 0
          ? "AVRO"
          : "PROTOBUF";
    }
  }

  /** Both full-transitive and FULL_TRANSITIVE become the latter. */
  public static String constant(String word) {
    return word.strip().toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /**
   * Parses {@code [NAME=]SUBJECT[@VERSION]}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static SchemaReference reference(String text) {
    Matcher parts = REFERENCE.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the reference '%s' must be NAME=SUBJECT or NAME=SUBJECT@VERSION".formatted(text));
    }
    return SchemaReference.newBuilder()
        .setName(Objects.requireNonNullElse(parts.group(1), parts.group(2)).strip())
        .setSubject(parts.group(2).strip())
        .setVersion(parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3)))
        .build();
  }

  /** The inverse of {@link #reference}. */
  public static String text(SchemaReference reference) {
    return String.format(
        Locale.ROOT,
        "%s=%s@%d",
        reference.getName(),
        reference.getSubject(),
        reference.getVersion());
  }
}
