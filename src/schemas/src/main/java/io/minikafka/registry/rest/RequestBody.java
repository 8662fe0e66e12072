package io.minikafka.registry.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.registry.CompatibilityLevel;
import io.minikafka.registry.Config;
import io.minikafka.registry.Mode;
import io.minikafka.registry.Reference;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.Schema;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.result.Echo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The JSON of a request. As in Confluent's registry, unknown fields are ignored. */
final class RequestBody {
  /** A tree is far larger than its text, and the largest valid request has under 1,000 tokens. */
  private static final ObjectMapper JSON =
      new ObjectMapper(
              JsonFactory.builder()
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxTokenCount(4000)
                          .maxNestingDepth(20)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /**
   * These have an effect in Confluent's registry, such as encrypting a field, so they are refused.
   */
  private static final Set<String> UNSUPPORTED_FIELDS =
      Set.of(
          "metadata",
          "ruleSet",
          "schemaTagsToAdd",
          "schemaTagsToRemove",
          "propagateSchemaTags",
          "alias",
          "aliasForDeks",
          "compatibilityGroup",
          "compatibilityPolicy",
          "defaultMetadata",
          "defaultRuleSet",
          "overrideMetadata",
          "overrideRuleSet",
          "validateFields",
          "validateRules");

  private final JsonNode json;

  RequestBody(byte[] bytes) {
    try {
      json = JSON.readTree(bytes);
    } catch (IOException e) {
      throw RegistryError.MALFORMED_REQUEST.exception(
          "The body is not valid JSON: " + Echo.of(String.valueOf(e.getMessage())));
    }
    if (!json.isObject()) {
      throw (isUnset(json) ? RegistryError.UNSUPPORTED : RegistryError.MALFORMED_REQUEST)
          .exception("The body must be a JSON object");
    }
  }

  Schema schema() {
    // Confluent's registry adds this property itself, and it only repeats the version.
    if (json.at("/metadata/properties") instanceof ObjectNode properties) {
      properties.remove("confluent:version");
    }
    refuse(UNSUPPORTED_FIELDS::contains);
    JsonNode references = json.path("references");
    if (!references.isArray() && !isUnset(references)) {
      throw wrongType("references", "an array");
    }
    return new Schema(
        constant("schemaType", SchemaType.values(), RegistryError.INVALID_SCHEMA)
            .orElse(SchemaType.AVRO),
        text(json, "schema"),
        references
            .valueStream()
            .map(one ->
                new Reference(
                    text(one, "name"),
                    RestRequest.withoutContext(text(one, "subject")),
                    number(one, "version")))
            .toList());
  }

  /** Clients send 0 or −1 for none. */
  int id() {
    return Math.max(0, number(json, "id"));
  }

  int version() {
    return Math.max(0, number(json, "version"));
  }

  String guid() {
    return text(json, "guid");
  }

  Config config() {
    var config =
        new Config(
            constant(
                json.hasNonNull("compatibility") ? "compatibility" : "compatibilityLevel",
                CompatibilityLevel.values(),
                RegistryError.INVALID_COMPATIBILITY),
            flag("normalize"),
            flag("validateNewSchemas"));
    // A request with only unknown fields is a typing error, and must not look like a change.
    refuse(name -> UNSUPPORTED_FIELDS.contains(name) || config.equals(Config.EMPTY));
    return config;
  }

  private Optional<Boolean> flag(String field) {
    JsonNode value = json.path(field);
    if (!value.isBoolean() && !isUnset(value)) {
      throw wrongType(field, "true or false");
    }
    return value.isBoolean() ? Optional.of(value.booleanValue()) : Optional.empty();
  }

  Mode mode() {
    return constant("mode", Mode.values(), RegistryError.INVALID_MODE)
        .orElseThrow(() -> RegistryError.INVALID_MODE.exception("mode is missing"));
  }

  private void refuse(Predicate<String> unsupported) {
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      if (unsupported.test(field.getKey()) && !isUnset(field.getValue())) {
        throw RegistryError.UNSUPPORTED.exception(
            "This registry does not support the field '%s'".formatted(Echo.of(field.getKey())));
      }
    }
  }

  /** Clients send fields that they do not use as null, false or empty. */
  private static boolean isUnset(JsonNode value) {
    return switch (value.getNodeType()) {
      case MISSING, NULL -> true;
      case BOOLEAN -> !value.booleanValue();
      case STRING -> value.textValue().isEmpty();
      case ARRAY, OBJECT -> value.valueStream().allMatch(RequestBody::isUnset);
      default -> false;
    };
  }

  private <E extends Enum<E>> Optional<E> constant(String field, E[] values, RegistryError error) {
    String name = text(json, field);
    Optional<E> found =
        Stream.of(values).filter(value -> value.name().equalsIgnoreCase(name)).findAny();
    if (found.isEmpty() && !name.isEmpty()) {
      throw error.exception(
          "%s is '%s', but must be one of %s".formatted(field, Echo.of(name), List.of(values)));
    }
    return found;
  }

  private static String text(JsonNode object, String field) {
    if (object.path(field).isContainerNode()) {
      throw wrongType(field, "a string");
    }
    return object.hasNonNull(field) ? object.get(field).asText() : "";
  }

  private static int number(JsonNode object, String field) {
    try {
      return object.hasNonNull(field) ? Integer.parseInt(object.get(field).asText()) : 0;
    } catch (NumberFormatException e) {
      throw wrongType(field, "a 32-bit integer");
    }
  }

  private static RegistryException wrongType(String field, String expected) {
    return RegistryError.MALFORMED_REQUEST.exception(field + " must be " + expected);
  }
}
