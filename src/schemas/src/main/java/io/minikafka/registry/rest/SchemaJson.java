package io.minikafka.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.registry.Reference;
import io.minikafka.registry.StoredSchema;
import java.util.List;

/** Writes a version with the fields of Confluent's registry 8. */
final class SchemaJson {
  private SchemaJson() {}

  /**
   * @param text in the format that the client asked for
   */
  static ObjectNode of(StoredSchema stored, String text, String... omitted) {
    ObjectNode json =
        RestResponse.object()
            .put("subject", stored.subject())
            .put("version", stored.version())
            .put("id", stored.id())
            .put("guid", stored.guid().toString())
            .put("schemaType", stored.schema().type().name());
    for (Reference reference : stored.schema().references()) {
      json.withArrayProperty("references")
          .addObject()
          .put("name", reference.name())
          .put("subject", reference.subject())
          .put("version", reference.version());
    }
    return json.put("schema", text)
        .put("ts", stored.timestampMs())
        .put("deleted", stored.deleted())
        .remove(List.of(omitted));
  }
}
