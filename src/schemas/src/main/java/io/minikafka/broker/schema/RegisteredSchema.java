package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.registry.client.RegistryClient;
import java.util.List;
import java.util.Optional;

/**
 * A schema in the registry. A lookup by id may leave the subject empty and the numbers 0.
 *
 * @param subject with its context, as in {@code :.crm:users-value}
 * @param type AVRO, PROTOBUF or JSON
 * @param writeTransform see {@link SchemaRules#findWriteTransform}
 */
public record RegisteredSchema(
    String subject,
    int version,
    int id,
    String type,
    String text,
    List<Reference> references,
    Optional<String> writeTransform) {

  /**
   * @param name what the referring schema calls it
   */
  public record Reference(String name, String subject, int version) {}

  /**
   * @param subject stands in if the response names none
   */
  static RegisteredSchema of(JsonNode response, String subject)
      throws RegistryClient.UnavailableException {
    if (!response.path("schema").isTextual()) {
      throw RegistryClient.notARegistry();
    }
    String owner = response.path("subject").asText(subject);
    return new RegisteredSchema(
        owner,
        response.path("version").asInt(),
        response.path("id").asInt(),
        response.path("schemaType").asText("AVRO"),
        response.path("schema").asText(),
        response.path("references").valueStream().map(one -> reference(one, owner)).toList(),
        SchemaRules.findWriteTransform(response.path("ruleSet")));
  }

  /** A reference without a context is in that of the schema that makes it. */
  private static Reference reference(JsonNode reference, String owner) {
    String subject = reference.path("subject").asText();
    return new Reference(
        reference.path("name").asText(),
        context(subject).isEmpty() ? context(owner) + subject : subject,
        reference.path("version").asInt());
  }

  /** The prefix that names the subject's context, such as {@code :.crm:}; may be empty. */
  static String context(String subject) {
    return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "";
  }
}
