package io.minikafka.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.Timers;
import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.RegistryRecord.Submission;
import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.registry.format.Incompatibility;
import io.minikafka.registry.format.InvalidSchemaException;
import io.minikafka.registry.format.ParsedSchema;
import io.minikafka.registry.format.SchemaText;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses the schemas of one call, and compares them with stored ones. Stores only submissions.
 * Blocks.
 */
public final class SchemaMatcher {
  static final int MAX_NAME_CHARS = 1000;
  private static final int TIME_LIMIT_S = 5;
  private static final int MAX_REORDERED_PARSES = 5;

  /** The assumed versions of a call may cost as much as this many schemas of the largest size. */
  private static final int MAX_ASSUMED_PARSES = 32;

  private final RegistryReads reads;
  private final RegistryIndex index;
  private final int maxChars;
  private final Timers timers;
  private final Runnable onSubmitted;

  /** See {@link #assume}; oldest first. */
  private final Map<VersionEntry, Schema> assumed = new LinkedHashMap<>();

  private long assumedChars;
  private Optional<CompatibilityLevel> assumedLevel = Optional.empty();

  SchemaMatcher(RegistryReads reads, int maxChars, Timers timers, Runnable onSubmitted) {
    this.reads = reads;
    this.index = reads.index;
    this.maxChars = maxChars;
    this.timers = timers;
    this.onSubmitted = onSubmitted;
  }

  public RegistryReads reads() {
    return reads;
  }

  /** The version of the subject that has this schema. */
  public StoredSchema find(String subject, Schema schema, boolean normalize, Scope scope) {
    authorize(Action.READ, subject, schema, normalize);
    reads.requireSubject(subject, scope);
    return match(subject, candidate(subject, schema, normalize), scope)
        .map(found -> submitted(Action.READ, found))
        .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.exception("Schema not found"));
  }

  /** The result of a registration that would change nothing, as when a producer starts. */
  public Optional<StoredSchema> registered(String subject, Schema schema, boolean normalize) {
    authorize(Action.REGISTER, subject, schema, normalize);
    return index.versions(subject).isEmpty()
        ? Optional.empty()
        : match(subject, candidate(subject, schema, normalize), Scope.LIVE)
            .filter(found -> found.schema().hasText())
            .map(found -> submitted(Action.REGISTER, found));
  }

  /** For a stored version whose text the caller has sent. Only the first time needs an fsync. */
  StoredSchema submitted(Action action, VersionEntry version) {
    String subject = version.subject();
    boolean latest = latest(subject).equals(Optional.of(version));
    boolean granted = reads.visibility.isGranted(action, subject);
    Optional<Submission> added =
        reads.visibility.shared.submit(subject, version.schema().id, latest, granted);
    if (added.isPresent()) {
      reads.store.commit(index, List.of(added.get()));
      onSubmitted.run();
    }
    return reads.stored(version);
  }

  private Optional<VersionEntry> latest(String subject) {
    return reads.findEntry(subject, RegistryReads.LATEST, Scope.LIVE);
  }

  /**
   * The first producer of a topic has no right on a file that only other topics import so far. It
   * has that file's text, though, so the response tells it nothing new.
   */
  void authorize(Action action, String subject, Schema schema, boolean normalize) {
    if (!reads.visibility.allows(action, subject) && reads.who.mayPresent(action, subject)) {
      Candidate candidate = candidate(subject, schema, normalize);
      if (match(subject, candidate, Scope.LIVE).isPresent()
          || (action == Action.REGISTER
              && reads.who.mayShare(action, subject)
              && latest(subject).filter(latest -> onlyAdds(candidate, latest)).isPresent())) {
        return;
      }
    }
    reads.require(action, subject);
  }

  /** A compatible version may still drop fields, which other users of the latest one need. */
  private boolean onlyAdds(Candidate candidate, VersionEntry latest) {
    String subject = latest.subject();
    ParsedSchema old = parse(text(latest));
    SchemaWords before = SchemaWords.of(old.canonical());
    SchemaWords after = SchemaWords.of(candidate.parsed().canonical());
    // A long list of guessed names does not prove that the caller knows the schema.
    return after.containsAll(before)
        && (reads.visibility.shared.isMember(subject) || after.total() <= 2 * before.total())
        && (level(subject) != CompatibilityLevel.NONE
            || candidate.parsed().incompatibilities(old).isEmpty());
  }

  /** See {@link ParsedSchema#formatted}. */
  public String formatted(StoredSchema stored, String format) {
    return parse(stored.schema()).formatted(format);
  }

  /** For the rest of a call that stores nothing, this version counts as the subject's newest. */
  void assume(String subject, int version, Candidate candidate) {
    assumedChars +=
        SchemaType.weight(candidate.schema().text())
            + new Imports(candidate.schema().references()).weight;
    if (assumedChars > (long) MAX_ASSUMED_PARSES * maxChars) {
      throw RegistryError.LIMIT_REACHED.exception(
          "The new references are too large to check together; register some of them first");
    }
    var entry = new SchemaEntry(new Meaning(0, candidate.guid(), candidate.fingerprint()));
    entry.references = candidate.schema().references();
    assumed.put(new VersionEntry(subject, version, entry, false, 0), candidate.schema());
  }

  void assumeLevel(Optional<CompatibilityLevel> level) {
    assumedLevel = level;
  }

  private Stream<VersionEntry> assumedVersions(String subject) {
    return assumed.keySet().stream().filter(one -> one.subject().equals(subject));
  }

  private Schema text(VersionEntry version) {
    return Objects.requireNonNullElseGet(
        assumed.get(version), () -> reads.store.text(version.schema()));
  }

  Candidate candidate(String subject, Schema given, boolean normalize) {
    return candidate(given, normalize || index.config(subject).normalize().orElse(false));
  }

  Candidate candidate(Schema given, boolean normalizes) {
    if (given.references().size() > SchemaType.MAX_REFERENCES) {
      throw tooManyReferences();
    }
    Stream<Reference> pinned = given.references().stream().map(this::pin);
    List<Reference> references =
        (normalizes ? pinned.distinct().sorted(Comparator.comparing(Reference::name)) : pinned)
            .toList();
    var imports = new Imports(references);
    imports.requireFits(given.text());
    try {
      ParsedSchema parsed = given.type().parse(given.text(), imports.texts);
      String text = normalizes ? parsed.normalized() : parsed.canonical();
      imports.requireFits(text);
      if (!UTF_8.newEncoder().canEncode(text)) {
        throw invalid("it is not valid Unicode");
      }
      return Candidate.of(
          new Schema(given.type(), text, references),
          parsed,
          references.stream().map(this::target).toList());
    } catch (InvalidSchemaException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /** Replaces "latest" with a number, so that the schema keeps its meaning. */
  private Reference pin(Reference given) {
    if (!isValidName(given.name())) {
      throw invalid(
          "the name of a reference must have 1 to %d printable characters"
              .formatted(MAX_NAME_CHARS));
    }
    reads.requireVisible(given.subject(), given.version());
    return new Reference(given.name(), given.subject(), target(given).number());
  }

  static boolean isValidName(String name) {
    return !name.isEmpty()
        && name.length() <= MAX_NAME_CHARS
        && name.chars().noneMatch(Character::isISOControl)
        && UTF_8.newEncoder().canEncode(name);
  }

  VersionEntry target(Reference reference) {
    return reads
        .findEntry(reference.subject(), reference.version(), Scope.ALL)
        .or(() ->
            assumedVersions(reference.subject())
                .filter(one -> one.number() == reference.version())
                .findFirst())
        .orElseThrow(() -> missing(reference));
  }

  /** The newest version with this schema. */
  Optional<VersionEntry> match(String subject, Candidate candidate, Scope scope) {
    List<VersionEntry> versions = index.versions(subject, scope).reversed();
    return versions.stream()
        .filter(version -> version.schema().fingerprint == candidate.fingerprint())
        .findFirst()
        .or(() -> matchInlined(versions, candidate))
        .or(() -> matchReordered(versions, candidate));
  }

  /** Avro libraries order a schema's attributes differently, which Confluent's registry ignores. */
  private Optional<VersionEntry> matchReordered(List<VersionEntry> versions, Candidate candidate) {
    if (candidate.schema().type() != SchemaType.AVRO || versions.isEmpty()) {
      return Optional.empty();
    }
    long startNanos = timers.nanoTime();
    String text = normalized(candidate.parsed());
    // Reordering keeps the length, so few versions have to be parsed.
    List<Integer> lengths = List.of(text.length(), candidate.parsed().canonical().length());
    return versions.stream()
        .filter(
            version -> version.schema().hasText() && lengths.contains(version.schema().textChars))
        .filter(version -> version.schema().references.equals(candidate.schema().references()))
        .limit(MAX_REORDERED_PARSES)
        .filter(version -> {
          ParsedSchema stored = parse(version, startNanos);
          return stored.type() == SchemaType.AVRO && normalized(stored).equals(text);
        })
        .findFirst();
  }

  private static String normalized(ParsedSchema schema) {
    try {
      return schema.normalized();
    } catch (InvalidSchemaException _) {
      return schema.canonical();
    }
  }

  /** A generated Avro class has its schema with all references inlined. */
  private Optional<VersionEntry> matchInlined(List<VersionEntry> versions, Candidate candidate) {
    if (candidate.schema().type() != SchemaType.AVRO
        || !candidate.schema().references().isEmpty()) {
      return Optional.empty();
    }
    long startNanos = timers.nanoTime();
    return versions.stream()
        .filter(version -> !version.schema().references.isEmpty())
        .filter(version -> isSameAvro(parse(version, startNanos).formatted("resolved"), candidate))
        .findFirst();
  }

  private static boolean isSameAvro(String text, Candidate candidate) {
    String canonical = candidate.parsed().canonical();
    if (text.equals(canonical)) {
      return true;
    }
    String normalized = normalized(candidate.parsed());
    try {
      return (text.length() == canonical.length() || text.length() == normalized.length())
          && normalized(SchemaType.AVRO.parse(text, List.of())).equals(normalized);
    } catch (InvalidSchemaException _) {
      // The version has another format.
      return false;
    }
  }

  /** The rules for a new version, which do not apply to an imported one. */
  void requireValidAsNew(String subject, Candidate candidate) {
    if (!index.config(subject).validateNewSchemas().orElse(true)) {
      return;
    }
    for (Reference reference : candidate.schema().references()) {
      if (target(reference).deleted()) {
        throw missing(reference);
      }
    }
    try {
      candidate.parsed().checkNew(() -> precedents(subject, candidate));
    } catch (InvalidSchemaException e) {
      throw invalid(e.getMessage() + "; the config validateNewSchemas=false accepts that");
    }
  }

  /** The subject's latest version, the schema's references, and itself under another subject. */
  private Stream<ParsedSchema> precedents(String subject, Candidate candidate) {
    long startNanos = timers.nanoTime();
    return Stream.of(
            latest(subject).stream(),
            candidate.schema().references().stream().map(this::target),
            index
                .schemas()
                .filter(entry -> entry.fingerprint == candidate.fingerprint())
                .flatMap(entry -> entry.uses.stream())
                .limit(1))
        .flatMap(Function.identity())
        .map(version -> parse(version, startNanos));
  }

  /** Against the versions that the subject's level selects. */
  List<Incompatibility> incompatibilities(String subject, Candidate candidate) {
    List<VersionEntry> live =
        Stream.concat(index.versions(subject, Scope.LIVE).stream(), assumedVersions(subject))
            .toList()
            .reversed();
    return incompatibilities(
        subject,
        candidate,
        live.isEmpty() || level(subject).isTransitive() ? live : live.subList(0, 1));
  }

  /** Those with the first version that has any. */
  List<Incompatibility> incompatibilities(
      String subject, Candidate candidate, List<VersionEntry> versions) {
    reads.store.requireIntact();

    CompatibilityLevel level = level(subject);
    long startNanos = timers.nanoTime();
    List<Incompatibility> found = new ArrayList<>();
    for (int i = 0;
        level != CompatibilityLevel.NONE && i < versions.size() && found.isEmpty();
        i++) {
      ParsedSchema old = parse(versions.get(i), startNanos);
      String oldName = "version " + versions.get(i).number();
      if (level.newReadsOld()) {
        found.addAll(compare(candidate.parsed(), "the new schema", old, oldName));
      }
      if (level.oldReadsNew()) {
        found.addAll(compare(old, oldName, candidate.parsed(), "the new schema"));
      }
    }
    return found;
  }

  CompatibilityLevel level(String subject) {
    return assumedLevel.or(index.config(subject)::compatibility).orElseThrow();
  }

  private static List<Incompatibility> compare(
      ParsedSchema reader, String readerName, ParsedSchema writer, String writerName) {
    return reader.incompatibilities(writer).stream()
        .map(one ->
            new Incompatibility(
                one.path(), new Incompatibility("", one.reason()).describe(readerName, writerName)))
        .toList();
  }

  /** One line for a result of a check, whose reason already names the two schemas. */
  public static String describe(Incompatibility one) {
    return one.path().isEmpty() ? one.reason() : one.path() + ": " + one.reason();
  }

  private ParsedSchema parse(VersionEntry version, long startNanos) {
    if (timers.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(TIME_LIMIT_S)) {
      throw RegistryError.LIMIT_REACHED.exception(
          "Comparing the schema with the subject's versions takes over %d seconds; delete old versions"
              .formatted(TIME_LIMIT_S));
    }
    return parse(text(version));
  }

  private ParsedSchema parse(Schema stored) {
    var imports = new Imports(stored.references());
    imports.requireFits(stored.text());
    try {
      return stored.type().parse(stored.text(), imports.texts);
    } catch (InvalidSchemaException e) {
      throw invalid("a stored version cannot be parsed: " + e.getMessage());
    }
  }

  /** The texts of all that a schema refers to, each after its own references. */
  private final class Imports {
    final List<SchemaText> texts = new ArrayList<>();
    private final Set<Reference> visited = new HashSet<>();
    private final Set<String> names = new HashSet<>();
    private long weight;

    Imports(List<Reference> references) {
      references.forEach(this::add);
    }

    private void add(Reference reference) {
      if (!visited.add(reference)) {
        return;
      }
      if (visited.size() > SchemaType.MAX_REFERENCES) {
        throw tooManyReferences();
      }
      boolean isNewName = names.add(reference.name());
      VersionEntry version = target(reference);
      version.schema().references.forEach(this::add);
      if (isNewName) {
        String text = text(version).text();
        requireFits(text);
        weight += SchemaType.weight(text);
        texts.add(new SchemaText(reference.name(), text));
      }
    }

    void requireFits(String text) {
      if (SchemaType.weight(text) > maxChars - weight) {
        throw RegistryError.SCHEMA_TOO_LARGE.exception(
            "The schema and its references have over %d characters or too many elements; the limit grows with the heap (-Xmx)"
                .formatted(maxChars));
      }
    }
  }

  static RegistryException missing(Reference reference) {
    return invalid(
        "it refers to version %d of subject '%s', which does not exist"
            .formatted(reference.version(), Echo.of(reference.subject())));
  }

  private static RegistryException tooManyReferences() {
    return invalid("it has more than " + SchemaType.MAX_REFERENCES + " references");
  }

  static RegistryException invalid(String reason) {
    return RegistryError.INVALID_SCHEMA.exception("Invalid schema: " + reason);
  }
}
