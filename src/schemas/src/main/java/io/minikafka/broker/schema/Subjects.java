package io.minikafka.broker.schema;

import static io.minikafka.registry.client.RegistryClient.escape;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import io.minikafka.Timers;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.Role;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Looks up the subjects of the registry and their versions. Any thread; never blocks. */
public final class Subjects {
  private static final int MAX_REMEMBERED = 64;

  private final SchemaCache registry;
  private final Timers timers;

  /** Used only on the registry's thread. */
  private final SequencedMap<String, Presence> recent = new LinkedHashMap<>();

  private record Presence(boolean exists, long atNanos) {}

  /**
   * @param versions all that the subject has, ascending
   * @param compatibility such as BACKWARD; empty if the registry does not tell
   * @param messageTypes of a Protobuf schema, the default first
   */
  public record Description(
      RegisteredSchema schema,
      List<Integer> versions,
      String compatibility,
      List<String> messageTypes) {}

  Subjects(SchemaCache registry, Timers timers) {
    this.registry = registry;
    this.timers = timers;
  }

  /** The topic that a subject such as {@code :.crm:users-value} is named after. */
  public static Optional<String> topicOf(String subject) {
    String name = subject.substring(RegisteredSchema.context(subject).length());
    return Stream.of(Role.values())
        .map(role -> role.subject(""))
        .filter(suffix -> name.endsWith(suffix) && !name.equals(suffix))
        .findFirst()
        .map(suffix -> name.substring(0, name.length() - suffix.length()));
  }

  /** The subjects of all contexts, sorted. */
  public CompletableFuture<Result<List<String>>> list() {
    return registry.submit(loader -> {
      JsonNode names =
          loader
              .get("/subjects")
              .filter(JsonNode::isArray)
              .orElseThrow(RegistryClient::notARegistry);
      return Result.done(names.valueStream().map(JsonNode::asText).sorted().toList());
    });
  }

  /**
   * @param version 0 for the latest
   */
  public CompletableFuture<Result<Description>> describe(String subject, int version) {
    return registry.submit(loader -> {
      RegisteredSchema schema = loader.find(subject, version).orElse(null);
      if (schema == null) {
        return Result.refused(unknown(subject, version));
      }
      List<Integer> versions =
          loader.get("/subjects/" + escape(schema.subject()) + "/versions").stream()
              .flatMap(JsonNode::valueStream)
              .map(JsonNode::asInt)
              .sorted()
              .toList();
      return Result.done(
          new Description(
              schema, versions, compatibility(loader, schema), messageTypes(loader, schema)));
    });
  }

  static Refusal unknown(String subject, int version) {
    return Refusal.of(
        BrokerError.UNKNOWN_SCHEMA,
        "the schema registry has no %ssubject '%s'"
            .formatted(version == 0 ? "" : "version " + version + " of ", Echo.of(subject)));
  }

  private static String compatibility(SchemaLoader loader, RegisteredSchema schema) {
    try {
      return loader
          .get("/config/" + escape(schema.subject()) + "?defaultToGlobal=true")
          .map(config -> config.path("compatibilityLevel").asText())
          .orElse("");
    } catch (IOException _) {
      // Reading it takes a permission of its own.
      return "";
    }
  }

  private static List<String> messageTypes(SchemaLoader loader, RegisteredSchema schema) {
    try {
      return schema.type().equals("PROTOBUF")
          ? loader.protobuf(schema).messages().stream().map(Descriptor::getFullName).toList()
          : List.of();
    } catch (IOException _) {
      // The text of a schema that cannot be linked is still worth showing.
      return List.of();
    }
  }

  /** False also if the registry fails. The result may be a few seconds old. */
  CompletableFuture<Boolean> exists(String subject) {
    if (registry.isKnownToLack(subject)) {
      return CompletableFuture.completedFuture(false);
    }
    return registry
        .submit(loader -> {
          Presence known = recent.remove(subject);
          if (known == null || timers.nanoTime() - known.atNanos > SchemaCache.RETRY_NANOS) {
            known = new Presence(isRegistered(loader, subject), timers.nanoTime());
          }
          recent.put(subject, known);
          if (recent.size() > MAX_REMEMBERED) {
            recent.pollFirstEntry();
          }
          return Result.done(known.exists);
        })
        .thenApply(Result.done(true)::equals);
  }

  private static boolean isRegistered(SchemaLoader loader, String subject)
      throws RegistryClient.UnavailableException {
    try {
      return loader.find(subject, 0).isPresent();
    } catch (RegistryClient.UnavailableException e) {
      throw e;
    } catch (IOException _) {
      // Remembered too, or each record would cause a request that the registry refuses.
      return false;
    }
  }
}
