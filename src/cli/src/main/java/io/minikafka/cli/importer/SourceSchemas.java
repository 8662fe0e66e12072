package io.minikafka.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.schema.VersionKey;
import io.minikafka.registry.client.RegistryClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the source's registry holds. The empty subject stands for its defaults. */
final class SourceSchemas {
  /** The number of connections that the JDK keeps open. */
  private static final int PARALLEL_REQUESTS = 5;

  /** A list of this length may have been cut at the registry's page size. */
  private static final int MIN_PAGE_SIZE = 100;

  private static final Set<String> COPIED_CONFIGS =
      Set.of("compatibilityLevel", "normalize", "validateNewSchemas");

  private final RegistryEndpoint registry;
  private final Queue<SchemaVersion> versions = new ConcurrentLinkedQueue<>();
  final Map<String, SchemaConfig> configs = new ConcurrentSkipListMap<>();

  /** The rules, metadata and configs that the built-in registry does not have, in words. */
  final Set<String> rules = new ConcurrentSkipListSet<>();

  /** All but the default one. */
  final Set<String> contexts = new TreeSet<>();

  SourceSchemas(RegistryEndpoint registry, Predicate<String> selected) throws IOException {
    this.registry = registry;
    List<String> subjects = new ArrayList<>(List.of(""));
    for (String name : subjects()) {
      if (name.startsWith(":.")) {
        contexts.add(name.split(":", -1)[1]);
      } else if (selected.test(name)) {
        subjects.add(name);
      }
    }
    registry.get("/contexts").forEach(name -> contexts.add(name.asText()));
    contexts.remove(".");
    readAll(subjects);
    dropInheritedValidation();
  }

  /** A subject's config includes what it inherits, which must go on following the default. */
  private void dropInheritedValidation() {
    SchemaConfig defaults = configs.getOrDefault("", SchemaConfig.getDefaultInstance());
    if (defaults.hasValidateNewSchemas()) {
      configs.replaceAll((subject, config) ->
          !subject.isEmpty() && config.getValidateNewSchemas() == defaults.getValidateNewSchemas()
              ? config.toBuilder().clearValidateNewSchemas().build()
              : config);
    }
  }

  List<SchemaVersion> versions() {
    return versions.stream()
        .sorted(
            Comparator.comparing(SchemaVersion::getSubject)
                .thenComparingInt(SchemaVersion::getVersion))
        .toList();
  }

  private Set<String> subjects() throws IOException {
    Set<String> names = new TreeSet<>();
    while (true) {
      String path = "/subjects?deleted=true" + (names.isEmpty() ? "" : "&offset=" + names.size());
      JsonNode page = registry.get(path);
      if (!page.isArray()) {
        throw registry.unexpected(path);
      }
      if (!names.addAll(page.valueStream().map(JsonNode::asText).toList())
          || page.size() < MIN_PAGE_SIZE) {
        return names;
      }
    }
  }

  private void readAll(List<String> subjects) throws IOException {
    var threads = Executors.newFixedThreadPool(PARALLEL_REQUESTS);
    try {
      subjects.stream()
          .map(subject -> CompletableFuture.runAsync(() -> read(subject), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    } finally {
      threads.shutdownNow();
    }
  }

  private void read(String subject) {
    String segment = subject.isEmpty() ? "" : "/" + RegistryClient.escape(subject);
    try {
      readConfig(subject, segment);
      if (!subject.isEmpty()) {
        readVersions(subject, "/subjects" + segment + "/versions");
      }
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private void readConfig(String subject, String segment) throws IOException {
    JsonNode found = registry.get("/config" + segment);
    var config =
        SchemaConfig.newBuilder().setCompatibility(found.path("compatibilityLevel").asText(""));
    if (found.hasNonNull("normalize")) {
      config.setNormalize(found.path("normalize").asBoolean());
    }
    if (found.hasNonNull("validateNewSchemas")) {
      config.setValidateNewSchemas(found.path("validateNewSchemas").asBoolean());
    }
    // The whole source is often read-only just for the move, so only a subject's mode is copied.
    if (!subject.isEmpty()
        && registry.get("/mode" + segment).path("mode").asText().equals("READONLY")) {
      config.setMode("READONLY");
    }
    configs.put(subject, config.build());
    found.forEachEntry((name, value) -> {
      if (!COPIED_CONFIGS.contains(name) && hasEffect(value)) {
        rules.add("%s of %s".formatted(name, subject.isEmpty() ? "the registry" : subject));
      }
    });
  }

  private void readVersions(String subject, String path) throws IOException {
    // In this order, a version that is registered in between does not look deleted.
    JsonNode all = registry.get(path + "?deleted=true");
    Set<Integer> live =
        registry.get(path).valueStream().map(JsonNode::asInt).collect(Collectors.toSet());
    if (!all.isArray()) {
      throw registry.unexpected(path);
    }
    for (JsonNode number : all) {
      var key = new VersionKey(subject, number.asInt());
      versions.add(
          readVersion(key, path + "/" + key.version() + "?deleted=true")
              .setDeleted(!live.contains(key.version()))
              .build());
    }
  }

  private SchemaVersion.Builder readVersion(VersionKey key, String path) throws IOException {
    JsonNode found = registry.get(path);
    if (!found.path("schema").isTextual() || found.path("id").asInt() <= 0) {
      throw registry.unexpected(path);
    }
    // Confluent's registry adds this property itself, and it only repeats the version.
    if (found.at("/metadata/properties") instanceof ObjectNode properties) {
      properties.remove("confluent:version");
    }
    Stream.of("ruleSet", "metadata")
        .filter(name -> hasEffect(found.path(name)))
        .forEach(name -> rules.add(name + " of " + key));
    var schema =
        SchemaDefinition.newBuilder()
            .setType(found.path("schemaType").asText("AVRO"))
            .setText(found.path("schema").asText());
    for (JsonNode reference : found.path("references")) {
      schema
          .addReferencesBuilder()
          .setName(reference.path("name").asText())
          .setSubject(reference.path("subject").asText())
          .setVersion(reference.path("version").asInt());
    }
    return SchemaVersion.newBuilder()
        .setSubject(key.subject())
        .setVersion(key.version())
        .setId(found.path("id").asInt())
        .setGuid(found.path("guid").asText(""))
        .setSchema(schema);
  }

  private static boolean hasEffect(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().anyMatch(SourceSchemas::hasEffect)
        : value.isBoolean() ? value.asBoolean() : !value.asText("").isEmpty();
  }
}
