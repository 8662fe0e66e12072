package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.RegistryRecord.Text;
import io.minikafka.registry.RegistryRecord.VersionRemoved;
import io.minikafka.registry.RegistryRecord.VersionSet;
import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.registry.format.Incompatibility;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Decides which ID and version a schema gets in one subject, and stores it. */
final class RegistrationRules {
  /** Limits the batch that deletes a subject. */
  private static final int MAX_VERSIONS = 10_000;

  private final SchemaMatcher matcher;
  private final RegistryReads reads;
  private final RegistryIndex index;
  private final String subject;
  private final long nowMs;
  private final boolean dryRun;

  RegistrationRules(SchemaMatcher matcher, String subject, long nowMs, boolean dryRun) {
    this.matcher = matcher;
    this.reads = matcher.reads();
    this.index = reads.index;
    this.subject = subject;
    this.nowMs = nowMs;
    this.dryRun = dryRun;
  }

  /**
   * @param version 0, or the number that the caller expects
   */
  Registration register(Candidate candidate, int version, IdAllocator ids) {
    Optional<VersionEntry> same =
        matcher
            .match(subject, candidate, Scope.LIVE)
            .filter(found -> version == 0 || found.number() == version);
    if (same.isPresent()) {
      return repeated(same.get(), candidate);
    }
    requireMode(Mode.READWRITE, "takes no new schema without an ID");
    int number = nextVersion();
    if (version != 0 && version != number) {
      throw SchemaMatcher.invalid(
          "the subject's next version is %d, not %d".formatted(number, version));
    }
    matcher.requireValidAsNew(subject, candidate);
    requireCompatible(candidate);
    Meaning meaning =
        index
            .schemas()
            .filter(entry -> entry.fingerprint == candidate.fingerprint() && !entry.isRetired())
            .findFirst()
            .map(SchemaEntry::meaning)
            .orElseGet(() -> newMeaning(dryRun ? 0 : ids.next(index), candidate.guid(), candidate));
    // As in Confluent's registry, a soft-deleted schema moves to its new version.
    List<VersionRemoved> replaced =
        index.versions(subject, Scope.DELETED).stream()
            .filter(old ->
                old.schema().id == meaning.id() && index.referrers(subject, old.number()).isEmpty())
            .map(old -> new VersionRemoved(subject, old.number()))
            .toList();
    return store(number, meaning, candidate, replaced);
  }

  /**
   * @param version 0 for the next
   */
  Registration importAs(Candidate candidate, int id, int version, Optional<UUID> guid) {
    SchemaEntry known = index.schema(id);
    requireIdFits(candidate, id);
    Optional<VersionEntry> existing =
        version != 0
            ? index.version(subject, version)
            : index.versions(subject, Scope.LIVE).stream()
                .filter(one -> one.schema().id == id)
                .findAny();
    if (existing.isPresent() && existing.get().schema().id != id) {
      throw RegistryError.NOT_PERMITTED.exception(
          "Version %d of subject '%s' has the ID %d"
              .formatted(version, Echo.of(subject), existing.get().schema().id));
    }
    if (existing.isPresent() && !existing.get().deleted()) {
      return repeated(existing.get(), candidate);
    }
    requireMode(Mode.IMPORT, "takes no ID");
    return store(
        version != 0 ? version : nextVersion(),
        known != null
            ? known.meaning()
            : newMeaning(id, guid.orElseGet(candidate::guid), candidate),
        candidate,
        List.of());
  }

  void requireIdFits(Candidate candidate, int id) {
    SchemaEntry known = index.schema(id);
    if (known == null
        ? index.forgotten().contains(id)
        : known.fingerprint != candidate.fingerprint()) {
      throw RegistryError.NOT_PERMITTED.exception(
          "The ID %d has been used for another schema, and clients may have cached that one"
              .formatted(id));
    }
  }

  private Registration repeated(VersionEntry version, Candidate candidate) {
    if (!dryRun && !version.schema().hasText()) {
      reads.store.commit(index, List.of(new Text(version.schema().meaning(), candidate.schema())));
    }
    return new Registration(
        dryRun ? reads.stored(version) : matcher.submitted(Action.REGISTER, version), false);
  }

  private void requireMode(Mode needed, String consequence) {
    Mode mode = index.mode(subject);
    if (mode != needed) {
      requireWritable(index, subject);
      throw RegistryError.NOT_PERMITTED.exception(
          "Subject '%s' is in %s mode, which %s".formatted(Echo.of(subject), mode, consequence));
    }
  }

  private void requireCompatible(Candidate candidate) {
    List<Incompatibility> found = matcher.incompatibilities(subject, candidate);
    if (!found.isEmpty()) {
      throw new RegistryException(
          RegistryError.INCOMPATIBLE,
          "The schema is incompatible with an earlier schema of subject '%s' (%s): %s"
              .formatted(
                  Echo.of(subject),
                  matcher.level(subject),
                  found.stream().map(SchemaMatcher::describe).collect(Collectors.joining("; "))),
          found);
    }
  }

  private int nextVersion() {
    List<VersionEntry> versions = index.versions(subject);
    int next = versions.isEmpty() ? 1 : versions.getLast().number() + 1;
    // A repair may have removed a referenced version. Another schema must not take its place.
    while (!index.referrers(subject, next).isEmpty()) {
      next++;
    }
    return next;
  }

  private Meaning newMeaning(int id, UUID guid, Candidate candidate) {
    if (index.schemas(guid).anyMatch(other -> other.fingerprint != candidate.fingerprint())) {
      throw SchemaMatcher.invalid(
          "another schema has the same GUID, as one of another type with the same text does; change the text");
    }
    return new Meaning(id, guid, candidate.fingerprint());
  }

  private Registration store(
      int number, Meaning meaning, Candidate candidate, List<VersionRemoved> replaced) {
    if (number < 0 || index.versions(subject).size() >= MAX_VERSIONS) {
      throw RegistryError.LIMIT_REACHED.exception(
          "Subject '%s' can have no more versions; delete some permanently"
              .formatted(Echo.of(subject)));
    }
    if (dryRun) {
      return new Registration(
          new StoredSchema(subject, number, 0, meaning.guid(), candidate.schema(), false, nowMs),
          true);
    }
    List<RegistryRecord> records = new ArrayList<>();
    SchemaEntry known = index.schema(meaning.id());
    if (known == null || known.isRetired() || !known.hasText()) {
      records.add(new Text(meaning, candidate.schema()));
    }
    records.add(new VersionSet(subject, number, meaning, false, nowMs));
    records.addAll(replaced);
    boolean granted = reads.visibility.isGranted(Action.REGISTER, subject);
    reads.visibility.shared.submit(subject, meaning.id(), true, granted).ifPresent(records::add);
    reads.store.commit(index, records);
    return new Registration(reads.stored(index.version(subject, number).orElseThrow()), true);
  }

  static void requireWritable(RegistryIndex index, String subject) {
    Mode mode = index.mode(subject);
    if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
      throw RegistryError.NOT_PERMITTED.exception(
          "%s is in %s mode"
              .formatted(
                  subject.isEmpty() ? "The registry" : "Subject '" + Echo.of(subject) + "'", mode));
    }
  }

  static void requireValid(String subject) {
    if (subject.startsWith(":.") || subject.startsWith(":*:")) {
      throw RegistryError.INVALID_SUBJECT.exception("Only the default context is supported");
    }
    // Confluent's registry reserves two of these names, and the others cannot be part of a URL.
    if (Set.of("__GLOBAL", "__EMPTY", ".", "..").contains(subject)) {
      throw RegistryError.INVALID_SUBJECT.exception(
          "The subject name '%s' is reserved".formatted(subject));
    }
    if (!SchemaMatcher.isValidName(subject)) {
      throw RegistryError.INVALID_SUBJECT.exception(
          "A subject must have 1 to %d printable characters"
              .formatted(SchemaMatcher.MAX_NAME_CHARS));
    }
  }
}
