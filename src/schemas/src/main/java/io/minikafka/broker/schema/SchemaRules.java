package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the {@code ruleSet} of a schema in Confluent's registry. Serializers run those rules, for
 * example to encrypt a field. The broker runs none, so it must not write what they would change.
 */
final class SchemaRules {
  /** The third list, {@code migrationRules}, applies only when a record is read. */
  private static final String[] LISTS = {"domainRules", "encodingRules"};

  private static final Set<String> WRITE_MODES = Set.of("WRITE", "WRITEREAD");

  private SchemaRules() {}

  /** The name of the first enabled rule that changes a record when it is written. */
  static Optional<String> findWriteTransform(JsonNode ruleSet) {
    if (ruleSet.path("enableAt").asText().equals("NONE")) {
      return Optional.empty();
    }
    return Stream.of(LISTS)
        .flatMap(list -> ruleSet.path(list).valueStream())
        .filter(SchemaRules::transformsOnWrite)
        .map(rule -> rule.path("name").asText())
        .findFirst();
  }

  /** An absent field has the registry's default. */
  private static boolean transformsOnWrite(JsonNode rule) {
    return !rule.path("disabled").asBoolean()
        && rule.path("kind").asText("TRANSFORM").equals("TRANSFORM")
        && WRITE_MODES.contains(rule.path("mode").asText("WRITEREAD"));
  }
}
