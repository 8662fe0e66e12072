package io.minikafka.broker.schema;

import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.SubjectAccess;
import java.util.UUID;

/**
 * Asks the built-in registry's index before a record is decoded. So arbitrary bytes cause no
 * lookup, and a record cannot reveal the field names of a schema that its reader may not see.
 */
record DecodeFilter(BuiltInRegistry registry, SubjectAccess who) {
  boolean rejectsAll() {
    return !registry.isUsed();
  }

  boolean hasSubject(String subject) {
    return registry.visibility(who).filter(visible -> visible.hasSubject(subject)).isPresent();
  }

  boolean has(SchemaId id) {
    return registry
        .visibility(who)
        .filter(visible ->
            id.kind().equals("id")
                ? visible.hasId(Integer.parseInt(id.value()))
                : visible.hasGuid(UUID.fromString(id.value())))
        .isPresent();
  }
}
