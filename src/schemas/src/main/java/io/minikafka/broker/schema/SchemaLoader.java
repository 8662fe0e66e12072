package io.minikafka.broker.schema;

import static io.minikafka.registry.client.RegistryClient.escape;
import static io.minikafka.registry.client.RegistryClient.versionPath;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.minikafka.registry.format.ProtoSource;
import io.minikafka.registry.format.SchemaText;
import io.minikafka.result.Echo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Fetches one schema with all that it refers to, and parses it. Blocks. Used once. */
final class SchemaLoader {
  private static final int MAX_REFERENCES = 100;

  /** A parsed schema is several times as large as its text. */
  private static final int SCHEMA_DIVISOR = 4;

  private final SchemaSource client;
  private final int maxBytes;
  private final Set<String> visited = new HashSet<>();
  private final List<SchemaText> texts = new ArrayList<>();
  private int textBytes;

  /** Where the schema was found. */
  private String path = "";

  /**
   * @param maxBytes limits a response
   */
  SchemaLoader(SchemaSource client, int maxBytes) {
    this.client = client;
    this.maxBytes = maxBytes;
  }

  /** The size of the schemas that were parsed. */
  int textBytes() {
    return textBytes;
  }

  /** Makes any other request. Empty if the registry does not have it. */
  Optional<JsonNode> get(String other) throws IOException {
    return client.get(other, maxBytes);
  }

  /**
   * @param version 0 for the latest
   */
  Optional<RegisteredSchema> find(String subject, int version) throws IOException {
    path = versionPath(subject, version);
    return schemaAt(path, subject);
  }

  /**
   * Given a subject, Confluent's and Redpanda's registries look in every context that has it.
   * Karapace has no contexts and ignores it.
   */
  Optional<RegisteredSchema> find(SchemaId id) throws IOException {
    String byId = "/schemas/" + id.kind() + "s/" + id.value();
    if (!id.subject().isEmpty()) {
      String query = "?subject=" + escape(id.subject());
      path = byId + query;
      Optional<JsonNode> found = client.get(path, freeBytes());
      if (found.isPresent()) {
        // Older registries do not say in which context they found it, and its references are there.
        boolean needsOwner =
            !found.get().hasNonNull("subject") && !found.get().path("references").isEmpty();
        String owner = needsOwner ? owner(byId + "/versions" + query + "&deleted=true") : "";
        return Optional.of(RegisteredSchema.of(found.get(), owner));
      }
    }
    // Under another naming strategy, the schema is not in the topic's subject.
    path = byId;
    return schemaAt(path, "");
  }

  /** The subjects that have the schema that was just found by this id. */
  List<String> subjects(SchemaId id) throws IOException {
    if (id.kind().equals("id")) {
      return subjects(id.value(), path.contains("?") ? id.subject() : "");
    }
    List<String> subjects = new ArrayList<>();
    for (JsonNode one : get(path + "/ids").orElse(MissingNode.getInstance())) {
      subjects.addAll(
          subjects(one.path("id").asText(), ":" + one.path("context").asText(".") + ":"));
    }
    return subjects;
  }

  private List<String> subjects(String id, String scope) throws IOException {
    String query = (scope.isEmpty() ? "" : "subject=" + escape(scope) + "&") + "deleted=true";
    return get("/schemas/ids/" + escape(id) + "/versions?" + query).stream()
        .flatMap(JsonNode::valueStream)
        .map(version -> version.path("subject").asText())
        .toList();
  }

  private String owner(String versionsPath) throws IOException {
    return get(versionsPath).map(versions -> versions.path(0).path("subject").asText()).orElse("");
  }

  /** The decoder of the schema that was found. */
  PayloadFormat format(RegisteredSchema schema) throws IOException {
    return switch (schema.type()) {
      case "AVRO" -> new AvroFormat(withReferences(schema, ""));
      case "PROTOBUF" -> new ProtobufFormat(protobuf(schema));
      case "JSON" -> SchemaLoader::decodeJson;
      default -> throw unsupported(schema);
    };
  }

  /**
   * The encoder of the schema that was found.
   *
   * @param messageType for Protobuf; empty to read it from {@code indexes}, or for the first
   * @param indexes what follows the schema id in a record; may be empty
   */
  PayloadWriter writer(
      RegisteredSchema schema, String messageType, ByteBuffer indexes, Deadline deadline)
      throws IOException {
    if (!messageType.isEmpty() && !schema.type().equals("PROTOBUF")) {
      throw new MismatchException("only a Protobuf schema has message types");
    }
    return switch (schema.type()) {
      case "AVRO" -> new AvroWriter(new AvroFormat(withReferences(schema, "")), deadline);
      case "PROTOBUF" -> new ProtobufWriter(protobuf(schema), messageType, indexes, deadline);
      case "JSON" -> new JsonSchemaWriter(withReferences(schema, ""), deadline);
      default -> throw unsupported(schema);
    };
  }

  private static IOException unsupported(RegisteredSchema schema) {
    return new IOException("its type " + Echo.of(schema.type()) + " is not supported");
  }

  /**
   * Parses the source, because Karapace's descriptors lack map types and are not offered for
   * references. Descriptors are requested only for what the parser does not know, such as editions.
   */
  ProtobufSchema protobuf(RegisteredSchema schema) throws IOException {
    try {
      return new ProtobufSchema(withReferences(schema, ""), ProtoSource::parse);
    } catch (ProtoSource.SyntaxException unknown) {
      String format = "format=serialized";
      RegisteredSchema serialized =
          require(path + (path.contains("?") ? "&" : "?") + format, schema.subject());
      return new ProtobufSchema(
          withReferences(serialized, "&" + format),
          text -> ProtoSource.decode(text).orElseThrow(() -> unknown));
    }
  }

  /** JSON describes itself, so neither its schema nor the references are needed. */
  private static String decodeJson(ByteBuffer id, ByteBuffer payload, JsonOutput out)
      throws IOException {
    out.copy(PayloadFormat.remainingBytes(payload));
    return "JSON Schema";
  }

  /** Each after those that it refers to; the last is the root. */
  private List<SchemaText> withReferences(RegisteredSchema root, String query) throws IOException {
    visited.clear();
    texts.clear();
    textBytes = 0;
    add("", root, query);
    return texts;
  }

  private void add(String name, RegisteredSchema schema, String query) throws IOException {
    textBytes += schema.text().length();
    for (RegisteredSchema.Reference reference : schema.references()) {
      if (visited.add(reference.name())) {
        if (visited.size() > MAX_REFERENCES) {
          throw new IOException("it has more than " + MAX_REFERENCES + " references");
        }
        String at = versionPath(reference.subject(), reference.version()) + "?deleted=true" + query;
        add(reference.name(), require(at, reference.subject()), query);
      }
    }
    texts.add(new SchemaText(name, schema.text()));
  }

  private RegisteredSchema require(String at, String subject) throws IOException {
    return schemaAt(at, subject)
        .orElseThrow(() -> new IOException("the registry does not have " + at));
  }

  private Optional<RegisteredSchema> schemaAt(String at, String subject) throws IOException {
    Optional<JsonNode> found = client.get(at, freeBytes());
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(RegisteredSchema.of(found.get(), subject));
  }

  private int freeBytes() {
    return maxBytes / SCHEMA_DIVISOR - textBytes;
  }
}
