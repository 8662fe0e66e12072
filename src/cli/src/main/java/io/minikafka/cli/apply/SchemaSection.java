package io.minikafka.cli.apply;

import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.schema.SchemaClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Schemas and compatibility levels. Versions are only added; pruning soft-deletes whole subjects.
 */
final class SchemaSection implements Section {
  private static final String DEFAULT = "(default)";

  private final SchemaClient client;
  private final Path directory;
  private final List<DeclaredSchema> schemas = new ArrayList<>();
  private final Map<String, YamlValue> unique = new HashMap<>();

  /** For each subject, the item with its level, or else its first. The default sorts first. */
  private final Map<String, DeclaredSchema> subjects = new TreeMap<>();

  SchemaSection(AdminOption admin, Path directory) {
    this.client = new SchemaClient(admin);
    this.directory = directory;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    DeclaredSchema declared = DeclaredSchema.of(item, directory);
    subjects.putIfAbsent(declared.subject(), declared);
    if (!declared.level().isEmpty()) {
      item.addTo(unique, "compatibility of " + name(declared.subject()));
      subjects.put(declared.subject(), declared);
    }
    if (declared.version() > 0) {
      item.addTo(unique, "version %d of %s".formatted(declared.version(), declared.subject()));
    }
    if (declared.hasSchema()) {
      schemas.add(declared);
    }
  }

  private static String name(String subject) {
    return subject.isEmpty() ? DEFAULT : subject;
  }

  @Override
  public void plan(Plan plan) throws IOException {
    List<SchemaVersion> existing = client.versions(false);
    DeclaredSchema defaults = subjects.get("");
    String defaultLevel =
        defaults != null ? defaults.level() : client.config("").getEffective().getCompatibility();
    Map<String, String> changedLevels = new HashMap<>();
    var configs = Prefetched.of(subjects.keySet(), client::config);
    for (DeclaredSchema declared : subjects.values()) {
      plan.check(
          declared.item(),
          () ->
              planLevel(
                  plan, declared, configs.get(declared.subject()), defaultLevel, changedLevels));
    }
    new SchemaRegistrations(client, plan, existing, changedLevels).plan(schemas);
    Set<String> named = new HashSet<>(subjects.keySet());
    schemas.forEach(one ->
        one.schema().getReferencesList().forEach(reference -> named.add(reference.getSubject())));
    List<String> pruned =
        plan.toPrune(
            "schemas",
            "subject",
            existing.stream()
                .filter(one -> !one.getDeleted())
                .map(SchemaVersion::getSubject)
                .distinct()
                .filter(subject -> !named.contains(subject))
                .toList(),
            subject -> subject);
    if (!pruned.isEmpty()) {
      prune(plan, new TreeSet<>(pruned));
    }
  }

  private void planLevel(
      Plan plan,
      DeclaredSchema declared,
      SchemaServiceDescribeConfigResponse config,
      String defaultLevel,
      Map<String, String> changedLevels)
      throws IOException {
    String own = config.getOwn().getCompatibility();
    String before = config.getEffective().getCompatibility();
    String after = declared.level().isEmpty() ? defaultLevel : declared.level();
    if (!own.equals(declared.level())) {
      var request = SchemaClient.levelChange(declared.subject(), declared.level());
      String change =
          "compatibility %s%s -> %s%s"
              .formatted(
                  before,
                  own.isEmpty() ? " " + DEFAULT : "",
                  after,
                  declared.level().isEmpty() ? " " + DEFAULT : "");
      plan.validateAndAdd(
          new Step(
              Step.Action.UPDATE,
              "schema",
              name(declared.subject()),
              List.of(change),
              validate -> client.update(request.setValidateOnly(validate))));
    }
    if (!before.equals(after)) {
      changedLevels.put(declared.subject(), after);
    }
  }

  /** Deletes each subject after those that refer to it. */
  private void prune(Plan plan, Set<String> left) throws IOException {
    Map<String, Set<String>> referrers = new HashMap<>();
    for (SchemaVersion version : liveVersions()) {
      for (SchemaReference reference : version.getSchema().getReferencesList()) {
        if (!reference.getSubject().equals(version.getSubject())) {
          referrers
              .computeIfAbsent(reference.getSubject(), _ -> new HashSet<>())
              .add(version.getSubject());
        }
      }
    }
    Set<String> deleted = new HashSet<>();
    do {
      for (String subject : left) {
        if (deleted.containsAll(referrers.getOrDefault(subject, Set.of()))) {
          deleted.add(subject);
          plan.checkPruning(() -> delete(plan, subject, !referrers.containsKey(subject)));
        }
      }
    } while (left.removeAll(deleted));
    left.forEach(subject ->
        plan.warn("keeping subject %s, because a schema refers to it".formatted(subject)));
  }

  private void delete(Plan plan, String subject, boolean needsNoOtherStep) throws IOException {
    var request = SchemaServiceDeleteRequest.newBuilder().setSubject(subject);
    Step.Call call = validate -> client.delete(request.setValidateOnly(validate));
    if (needsNoOtherStep) {
      call.send(true);
    }
    plan.add(
        new Step(
            Step.Action.DELETE,
            "schema",
            subject,
            List.of(),
            List.of("new schemas are then no longer checked against its versions"),
            call,
            Optional.empty()));
  }

  private List<SchemaVersion> liveVersions() throws IOException {
    return client.versions(true).stream().filter(one -> !one.getDeleted()).toList();
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    try {
      return new SchemaExport(client, liveVersions()).items();
    } catch (CallFailedException e) {
      if (e.reason().equals("NO_REGISTRY")) {
        return List.of();
      }
      throw e;
    }
  }
}
