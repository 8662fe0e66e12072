package io.minikafka.registry;

import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.result.Echo;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The lookups of one caller. A hidden ID looks like an unknown one, and a subject is authorized
 * before it is looked up. The empty subject stands for the registry. Blocks.
 */
public final class RegistryReads {
  public static final int LATEST = -1;

  final RegistryStore store;
  final RegistryIndex index;
  final SubjectAccess who;
  final Visibility visibility;

  RegistryReads(RegistryStore store, SubjectAccess who) {
    this.store = store;
    this.index = store.index();
    this.who = who;
    this.visibility = new Visibility(index, who);
  }

  /**
   * Sorted and lazy.
   *
   * @param after empty to begin with the first
   */
  public Stream<String> subjects(String prefix, String after, Scope scope) {
    store.requireIntact();
    boolean fromPrefix = prefix.compareTo(after) > 0;
    return index.subjects().tailSet(fromPrefix ? prefix : after, fromPrefix).stream()
        .takeWhile(subject -> subject.startsWith(prefix))
        .filter(subject -> has(subject, scope) && visibility.allows(Action.READ, subject));
  }

  /** The versions of all subjects with the prefix; sorted and lazy. */
  public Stream<SubjectVersion> allVersions(String prefix, Scope scope, boolean latestOnly) {
    return subjects(prefix, "", Scope.ALL)
        .map(subject -> index.versions(subject, scope))
        .flatMap(all -> all.stream().skip(latestOnly ? Math.max(0, all.size() - 1) : 0))
        .map(VersionEntry::summary);
  }

  public List<SubjectVersion> versions(String subject, Scope scope) {
    require(Action.READ, subject);
    requireSubject(subject, scope);
    return index.versions(subject, scope).stream().map(VersionEntry::summary).toList();
  }

  public StoredSchema version(String subject, int version, Scope scope) {
    requireVisible(subject, version);
    return stored(entry(subject, version, scope));
  }

  /**
   * @param preferredSubject the result names it if it has the schema; may be empty
   */
  public StoredSchema byId(int id, String preferredSubject) {
    return stored(
        visibility
            .uses(id)
            .min(
                Comparator.comparing((VersionEntry use) -> !use.subject().equals(preferredSubject))
                    .thenComparing(VersionEntry::deleted))
            .orElseThrow(() -> hiddenOrUnknown(id, Stream.ofNullable(index.schema(id)))));
  }

  public StoredSchema byGuid(UUID guid) {
    return stored(
        visibility
            .uses(guid)
            .findFirst()
            .orElseThrow(() -> hiddenOrUnknown(guid, index.schemas(guid))));
  }

  /** The caller must not learn which it is, but the operator needs to know the missing right. */
  private RegistryException hiddenOrUnknown(Object id, Stream<SchemaEntry> schemas) {
    schemas
        .flatMap(schema -> schema.uses.stream())
        .filter(use -> !visibility.sees(use))
        .findFirst()
        .ifPresent(use -> who.deny(Action.READ, use.subject()));
    return RegistryError.schemaNotFound(id);
  }

  public List<Integer> idsOf(UUID guid) {
    return visibility.uses(guid).map(use -> use.schema().id).distinct().toList();
  }

  public int highestId() {
    return index.highestId();
  }

  public List<SubjectVersion> usesOf(int id, Scope scope) {
    if (!visibility.hasId(id)) {
      throw RegistryError.schemaNotFound(id);
    }
    return visibility
        .uses(id)
        .filter(use -> scope.includes(use.deleted()))
        .sorted(Comparator.comparing(VersionEntry::subject).thenComparingInt(VersionEntry::number))
        .map(VersionEntry::summary)
        .toList();
  }

  /** The IDs of the schemas that refer to a version directly. */
  public List<Integer> referencedBy(String subject, int version, Scope scope) {
    require(Action.READ, subject);
    return index.referrers(subject, entry(subject, version, Scope.ALL).number()).stream()
        .filter(referrer -> referrer.isUsed(scope) && visibility.hasId(referrer.id))
        .map(referrer -> referrer.id)
        .sorted()
        .toList();
  }

  public Optional<Config> ownConfig(String subject) {
    requireSettingsVisible(subject);
    return Optional.of(index.settings(subject).config()).filter(own -> !own.equals(Config.EMPTY));
  }

  /** With the inherited values, so it always has a compatibility level. */
  public Config config(String subject) {
    requireSettingsVisible(subject);
    return index.config(subject);
  }

  public Optional<Mode> ownMode(String subject) {
    requireSettingsVisible(subject);
    return index.settings(subject).mode();
  }

  public Mode mode(String subject) {
    requireSettingsVisible(subject);
    return index.mode(subject);
  }

  /** Every subject inherits the registry's settings, so they are not secret. */
  private void requireSettingsVisible(String subject) {
    if (!subject.isEmpty()) {
      require(Action.READ, subject);
    }
  }

  void require(Action action, String subject) {
    if (!visibility.allows(action, subject)) {
      throw RegistryError.FORBIDDEN.exception(who.deny(action, subject).message());
    }
  }

  void requireVisible(String subject, int version) {
    if (findEntry(subject, version, Scope.ALL).filter(visibility::sees).isEmpty()) {
      require(Action.READ, subject);
    }
  }

  void requireSubject(String subject, Scope scope) {
    if (!has(subject, scope == Scope.LIVE ? Scope.LIVE : Scope.ALL)) {
      throw subjectNotFound(subject);
    }
  }

  private boolean has(String subject, Scope scope) {
    List<VersionEntry> versions = index.versions(subject);
    return !versions.isEmpty() && scope.includes(versions.stream().allMatch(VersionEntry::deleted));
  }

  /** As in Confluent's registry, the latest version is never a deleted one. */
  Optional<VersionEntry> findEntry(String subject, int version, Scope scope) {
    return version == LATEST
        ? index.versions(subject).reversed().stream().filter(one -> !one.deleted()).findFirst()
        : index.version(subject, version).filter(one -> scope.includes(one.deleted()));
  }

  VersionEntry entry(String subject, int version, Scope scope) {
    requireSubject(subject, scope);
    return findEntry(subject, version, scope).orElseThrow(() -> versionNotFound(version));
  }

  StoredSchema stored(VersionEntry version) {
    SchemaEntry schema = version.schema();
    return new StoredSchema(
        version.subject(),
        version.number(),
        schema.id,
        schema.guid(),
        store.text(schema),
        version.deleted(),
        version.timestampMs());
  }

  static RegistryException subjectNotFound(String subject) {
    return RegistryError.SUBJECT_NOT_FOUND.exception(
        "Subject '%s' not found.".formatted(Echo.of(subject)));
  }

  static RegistryException versionNotFound(int version) {
    return RegistryError.VERSION_NOT_FOUND.exception("Version %d not found.".formatted(version));
  }
}
