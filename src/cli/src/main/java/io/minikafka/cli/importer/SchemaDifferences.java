package io.minikafka.cli.importer;

import io.grpc.Status;
import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.schema.SchemaClient;
import io.minikafka.cli.schema.VersionKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Compares the source's registry with the target's. Changes nothing. */
final class SchemaDifferences {
  private static final Set<Status.Code> OF_ONE_SCHEMA =
      Set.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.FAILED_PRECONDITION,
          Status.Code.RESOURCE_EXHAUSTED);

  private final SchemaClient target;
  private final Map<VersionKey, SchemaVersion> originals;
  private final Map<VersionKey, SchemaVersion> copies;

  /** What a copy cannot resolve. */
  final List<String> conflicts = new ArrayList<>();

  /** Each after its references. */
  final List<SchemaVersion> toRegister = new ArrayList<>();

  /** Each before its references. */
  final Deque<VersionKey> toDelete = new ArrayDeque<>();

  final Map<String, SchemaConfig> toConfigure = new TreeMap<>();

  /** The versions that have another GUID on the target. */
  final List<String> otherGuids = new ArrayList<>();

  SchemaDifferences(SourceSchemas source, SchemaClient target) throws IOException {
    this.target = target;
    this.originals = VersionKey.index(source.versions());
    this.copies = VersionKey.index(target.versions(true));
    for (SchemaVersion original : VersionKey.withReferences(originals.values(), originals)) {
      compare(original);
    }
    copies.forEach((key, copy) -> {
      if (!copy.getDeleted()
          && source.configs.containsKey(key.subject())
          && !originals.containsKey(key)) {
        compareExtra(key, copy.getId());
      }
    });
    for (var config : source.configs.entrySet()) {
      compareConfig(config.getKey(), config.getValue());
    }
  }

  boolean isEmpty() {
    return toRegister.isEmpty() && toDelete.isEmpty() && toConfigure.isEmpty();
  }

  private void compare(SchemaVersion original) throws IOException {
    VersionKey key = VersionKey.of(original);
    SchemaVersion copy = copies.get(key);
    if (copy != null && copy.getId() != original.getId()) {
      conflicts.add(
          "%s has ID %d on the target, but %d on the source"
              .formatted(key, copy.getId(), original.getId()));
      return;
    }
    if ((copy == null || !copy.getSchema().equals(original.getSchema())) && !fitsItsId(original)) {
      return;
    }
    if (copy == null || (copy.getDeleted() && !original.getDeleted())) {
      toRegister.add(original);
    }
    if (original.getDeleted() && (copy == null || !copy.getDeleted())) {
      toDelete.addFirst(key);
    }
    if (copy != null
        && !original.getGuid().isEmpty()
        && !original.getGuid().equals(copy.getGuid())) {
      otherGuids.add(key.toString());
    }
  }

  /** Only the target knows whether two texts are one schema, and which IDs it has ever used. */
  private boolean fitsItsId(SchemaVersion original) throws IOException {
    var request =
        SchemaServiceVerifyRequest.newBuilder()
            .setSubject(original.getSubject())
            .setSchema(original.getSchema())
            .setId(original.getId())
            .setCompatibility("NONE");
    for (SchemaVersion needed : VersionKey.withReferences(List.of(original), originals)) {
      if (!needed.equals(original) && !copies.containsKey(VersionKey.of(needed))) {
        request
            .addAssumedBuilder()
            .setSubject(needed.getSubject())
            .setVersion(needed.getVersion())
            .setSchema(needed.getSchema());
      }
    }
    try {
      var _ = target.verify(request.build());
      return true;
    } catch (CallFailedException e) {
      if (!OF_ONE_SCHEMA.contains(e.code())) {
        throw e;
      }
      conflicts.add("the target refuses %s: %s".formatted(VersionKey.of(original), e.getMessage()));
      return false;
    }
  }

  private void compareExtra(VersionKey key, int id) {
    // A schema that is deleted and registered again moves to a new version.
    if (originals.values().stream()
        .anyMatch(one -> one.getId() == id && one.getSubject().equals(key.subject()))) {
      toDelete.addFirst(key);
    } else {
      conflicts.add(
          "only the target has %s; delete it with 'minikafka schema delete'".formatted(key));
    }
  }

  private void compareConfig(String subject, SchemaConfig wanted) throws IOException {
    var current = target.config(subject);
    SchemaConfig effective = current.getEffective();
    var own = current.getOwn().toBuilder();
    if (!wanted.hasValidateNewSchemas()) {
      // Older sources lack this config, and their users are the ones who set it on the target.
      own.clearValidateNewSchemas();
    }
    boolean same =
        subject.isEmpty()
            ? List.of("", effective.getCompatibility()).contains(wanted.getCompatibility())
                && effective.getNormalize() == wanted.getNormalize()
                && own.hasValidateNewSchemas() == wanted.hasValidateNewSchemas()
                && own.getValidateNewSchemas() == wanted.getValidateNewSchemas()
            : own.build().equals(wanted);
    if (!same) {
      toConfigure.put(subject, wanted);
    }
  }
}
