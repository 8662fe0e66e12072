package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** A JSON Schema of draft 4 to 2020-12. Its references are the documents that a $ref names. */
final class JsonSchema implements ParsedSchema {
  private final JsonNode root;
  private final JsonDocuments documents;
  private final String canonical;

  JsonSchema(String text, List<SchemaText> references) {
    root = JsonText.parse(text);
    documents = new JsonDocuments(root, references);
    JsonKeywords.check(root, documents);
    canonical = root.toString();
  }

  @Override
  public SchemaType type() {
    return SchemaType.JSON;
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() {
    return JsonText.printSorted(root);
  }

  @Override
  public List<Incompatibility> incompatibilities(ParsedSchema writer) {
    return writer instanceof JsonSchema other
        ? JsonCompatibility.check(
            Subschema.of(root, documents), Subschema.of(other.root, other.documents))
        : Comparison.ofTypes(this, writer);
  }
}
