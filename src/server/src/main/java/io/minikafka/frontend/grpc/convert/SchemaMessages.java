package io.minikafka.frontend.grpc.convert;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.registry.CompatibilityLevel;
import io.minikafka.registry.Config;
import io.minikafka.registry.Mode;
import io.minikafka.registry.Reference;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.Schema;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectVersion;
import io.minikafka.registry.Verification;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.result.Echo;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between SchemaService's messages and the built-in registry's types. Stateless. */
public final class SchemaMessages {
  private SchemaMessages() {}

  public static Schema schema(SchemaDefinition message) {
    return new Schema(
        constant(SchemaType.values(), "type", message.getType()).orElse(SchemaType.AVRO),
        message.getText(),
        message.getReferencesList().stream()
            .map(one ->
                new Reference(
                    one.getName(),
                    one.getSubject(),
                    one.getVersion() == 0 ? RegistryReads.LATEST : one.getVersion()))
            .toList());
  }

  public static SchemaDefinition definition(Schema schema) {
    var message =
        SchemaDefinition.newBuilder().setType(schema.type().name()).setText(schema.text());
    schema
        .references()
        .forEach(one ->
            message
                .addReferencesBuilder()
                .setName(one.name())
                .setSubject(one.subject())
                .setVersion(one.version()));
    return message.build();
  }

  public static SchemaVersion.Builder version(SubjectVersion one) {
    return SchemaVersion.newBuilder()
        .setSubject(one.subject())
        .setVersion(one.version())
        .setId(one.id())
        .setDeleted(one.deleted());
  }

  public static SchemaVersion.Builder version(StoredSchema one) {
    return version(new SubjectVersion(one.subject(), one.version(), one.id(), one.deleted()))
        .setGuid(one.guid().toString());
  }

  public static Verification verification(SchemaServiceVerifyRequest request) {
    return new Verification(
        request.getSubject(),
        schema(request.getSchema()),
        request.getNormalize(),
        level(request.getCompatibility()),
        request.getAssumedList().stream()
            .map(one ->
                new Verification.Assumed(
                    one.getSubject(), one.getVersion(), schema(one.getSchema())))
            .toList(),
        request.getId());
  }

  public static SchemaServiceVerifyResponse outcome(Verification.Outcome outcome) {
    var message =
        SchemaServiceVerifyResponse.newBuilder()
            .setCompatibility(outcome.level().name())
            .setLatestVersion(outcome.latestVersion());
    outcome.registered().ifPresent(found -> message.setRegistered(version(found)));
    outcome
        .incompatibilities()
        .forEach(one ->
            message.addIncompatibilitiesBuilder().setPath(one.path()).setReason(one.reason()));
    return message.build();
  }

  public static SchemaConfig.Builder settings(Optional<Config> config, Optional<Mode> mode) {
    var message = SchemaConfig.newBuilder().setMode(mode.map(Mode::name).orElse(""));
    config
        .flatMap(Config::compatibility)
        .ifPresent(level -> message.setCompatibility(level.name()));
    config.flatMap(Config::normalize).ifPresent(message::setNormalize);
    config.flatMap(Config::validateNewSchemas).ifPresent(message::setValidateNewSchemas);
    return message;
  }

  public static Config config(SchemaConfig message) {
    return new Config(
        level(message.getCompatibility()),
        message.hasNormalize() ? Optional.of(message.getNormalize()) : Optional.empty(),
        message.hasValidateNewSchemas()
            ? Optional.of(message.getValidateNewSchemas())
            : Optional.empty());
  }

  public static Optional<Mode> mode(SchemaConfig message) {
    return constant(Mode.values(), "mode", message.getMode());
  }

  private static Optional<CompatibilityLevel> level(String text) {
    return constant(CompatibilityLevel.values(), "compatibility", text);
  }

  private static <E extends Enum<E>> Optional<E> constant(E[] values, String field, String text) {
    Optional<E> found =
        Stream.of(values).filter(one -> one.name().equalsIgnoreCase(text)).findFirst();
    if (found.isEmpty() && !text.isEmpty()) {
      throw RegistryError.MALFORMED_REQUEST.exception(
          "%s is '%s', must be one of %s"
              .formatted(
                  field,
                  Echo.of(text),
                  Stream.of(values).map(Enum::name).collect(Collectors.joining(", "))));
    }
    return found;
  }
}
