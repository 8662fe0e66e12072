package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.Retired;
import io.minikafka.registry.RegistryRecord.Settings;
import io.minikafka.registry.RegistryRecord.SubmissionRemoved;
import io.minikafka.registry.RegistryRecord.VersionRemoved;
import io.minikafka.registry.RegistryRecord.VersionSet;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives the records that delete versions of one subject. */
final class DeletionRules {
  private DeletionRules() {}

  static List<RegistryRecord> soft(
      RegistryIndex index, String subject, List<VersionEntry> versions) {
    requireUnreferenced(index, versions, Scope.LIVE);
    List<RegistryRecord> records = new ArrayList<>();
    for (VersionEntry one : versions) {
      records.add(
          new VersionSet(subject, one.number(), one.schema().meaning(), true, one.timestampMs()));
    }

    return records;
  }

  static List<RegistryRecord> permanent(
      RegistryIndex index, String subject, List<VersionEntry> versions) {
    // A soft-deleted schema still decodes records, and needs its references for that.
    requireUnreferenced(index, versions, Scope.ALL);
    Set<VersionEntry> removed = Set.copyOf(versions);
    List<RegistryRecord> records = new ArrayList<>();
    versions.forEach(one -> records.add(new VersionRemoved(subject, one.number())));
    versions.stream()
        .map(VersionEntry::schema)
        .distinct()
        .filter(schema -> removed.containsAll(schema.uses))
        .forEach(schema -> records.add(new Retired(schema.meaning())));
    Set<Integer> keptIds =
        index.versions(subject).stream()
            .filter(one -> !removed.contains(one))
            .map(one -> one.schema().id)
            .collect(Collectors.toSet());
    index.submissions(subject).stream()
        .filter(one -> !keptIds.contains(one.id()))
        .forEach(one -> records.add(new SubmissionRemoved(one)));
    if (versions.size() == index.versions(subject).size()) {
      records.addAll(index.recordsOf(Settings.none(subject)));
    }
    return records;
  }

  private static void requireUnreferenced(
      RegistryIndex index, List<VersionEntry> versions, Scope scope) {
    Set<VersionEntry> deleted = Set.copyOf(versions);
    for (VersionEntry version : versions) {
      for (SchemaEntry referrer : index.referrers(version.subject(), version.number())) {
        if (referrer.uses.stream()
            .anyMatch(use -> scope.includes(use.deleted()) && !deleted.contains(use))) {
          throw RegistryError.REFERENCED.exception(
              "Schema %d refers to version %d of subject '%s'; first delete that schema%s"
                  .formatted(
                      referrer.id,
                      version.number(),
                      Echo.of(version.subject()),
                      scope == Scope.ALL ? " permanently" : ""));
        }
      }
    }
  }
}
