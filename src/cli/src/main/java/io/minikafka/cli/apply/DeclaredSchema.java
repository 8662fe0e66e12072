package io.minikafka.cli.apply;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.cli.schema.SchemaInput;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * An item of the file's schemas.
 *
 * @param subject empty for the registry's default level
 * @param version the number by which the file's references name it; 0 if it has none
 * @param level empty if the item sets none
 * @param schema has no text if the item only sets a level
 */
record DeclaredSchema(
    YamlValue item, String subject, int version, String level, SchemaDefinition schema) {
  /** Relative paths start at {@code directory}. */
  static DeclaredSchema of(YamlValue item, Path directory) throws LineException {
    if (item.flag("default")) {
      item.allowKeys("default", "compatibility");
      return new DeclaredSchema(
          item,
          "",
          0,
          SchemaInput.constant(item.get("compatibility").text()),
          SchemaDefinition.getDefaultInstance());
    }
    item.allowKeys(
        "subject", "file", "schema", "type", "references", "version", "compatibility", "default");
    String subject = item.get("subject").text();
    if (subject.isEmpty()) {
      throw item.error("subject is empty");
    }
    String level = SchemaInput.constant(optional(item, "compatibility"));
    Optional<YamlValue> source = item.atMostOne("file", "schema");
    if (source.isEmpty()
        && (level.isEmpty()
            || item.find("references").isPresent()
            || item.find("type").isPresent())) {
      throw item.error("subject '%s' needs file or schema".formatted(subject));
    }
    var schema =
        source.isEmpty()
            ? SchemaDefinition.newBuilder()
            : read(source.get(), optional(item, "type"), directory);
    if (item.find("references").isPresent()) {
      for (YamlValue reference : item.get("references").items()) {
        reference.allowKeys("name", "subject", "version");
        schema
            .addReferencesBuilder()
            .setName(reference.get("name").text())
            .setSubject(reference.get("subject").text())
            .setVersion(version(reference));
      }
    }
    return new DeclaredSchema(item, subject, version(item), level, schema.build());
  }

  private static SchemaDefinition.Builder read(YamlValue source, String type, Path directory)
      throws LineException {
    boolean inline = source.label().equals("schema");
    if (inline && !(source.node() instanceof ScalarNode)) {
      throw source.error("schema must be text; put it in single quotes, or below 'schema: |'");
    }
    String text = source.text();
    try {
      return inline
          ? SchemaInput.definition(type, "schema", text)
          : SchemaInput.definition(type, text, TextInput.read(directory.resolve(text)));
    } catch (NoSuchFileException e) {
      throw source.error("no such file: " + e.getFile());
    } catch (AccessDeniedException e) {
      throw source.error("permission denied: " + e.getFile());
    } catch (IOException | InvalidPathException e) {
      throw source.error(String.valueOf(e.getMessage()));
    }
  }

  private static String optional(YamlValue item, String key) throws LineException {
    return item.find(key).isPresent() ? item.get(key).text() : "";
  }

  private static int version(YamlValue item) throws LineException {
    String text = optional(item, "version");
    if (text.isEmpty() || text.equals("latest")) {
      return 0;
    }
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw item.get("version")
          .error("version is '%s', must be a positive whole number".formatted(text));
    }
    return Integer.parseInt(text);
  }

  boolean hasSchema() {
    return !schema.getText().isEmpty();
  }
}
