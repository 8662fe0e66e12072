package io.minikafka.registry;

import io.minikafka.registry.format.SchemaType;
import java.util.List;

/** The content of a schema. */
public record Schema(SchemaType type, String text, List<Reference> references) {
  public Schema {
    references = List.copyOf(references);
  }
}
