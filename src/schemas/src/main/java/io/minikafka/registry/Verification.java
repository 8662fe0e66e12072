package io.minikafka.registry;

import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.registry.format.Incompatibility;
import io.minikafka.registry.format.SchemaType;
import java.util.List;
import java.util.Optional;

/**
 * A check of a schema, as if earlier steps of the caller's plan had been made.
 *
 * @param level replaces that of the subject
 * @param assumed each after its references
 * @param id the ID that an import is going to give it; otherwise 0
 */
public record Verification(
    String subject,
    Schema schema,
    boolean normalize,
    Optional<CompatibilityLevel> level,
    List<Assumed> assumed,
    int id) {
  /** Each is parsed with all that it refers to, while other changes wait. */
  private static final int MAX_ASSUMED = 2 * SchemaType.MAX_REFERENCES;

  /** A version that is not registered yet. */
  public record Assumed(String subject, int version, Schema schema) {}

  /**
   * @param registered the version that already has the schema
   * @param latestVersion 0 if the subject has none
   */
  public record Outcome(
      List<Incompatibility> incompatibilities,
      CompatibilityLevel level,
      Optional<StoredSchema> registered,
      int latestVersion) {}

  Outcome run(SchemaMatcher matcher) {
    RegistryReads reads = matcher.reads();
    reads.require(Action.READ, subject);
    RegistrationRules.requireValid(subject);
    assumeAll(matcher);
    Candidate candidate = candidate(matcher, subject, schema);
    var rules = new RegistrationRules(matcher, subject, 0, true);
    if (id != 0) {
      reads.require(Action.REGISTER, "");
      rules.requireIdFits(candidate, id);
    }
    Optional<StoredSchema> registered =
        matcher.match(subject, candidate, Scope.LIVE).map(reads::stored);
    if (id == 0 && registered.isEmpty()) {
      matcher.requireValidAsNew(subject, candidate);
    }
    return new Outcome(
        registered.isPresent() ? List.of() : matcher.incompatibilities(subject, candidate),
        matcher.level(subject),
        registered,
        reads
            .findEntry(subject, RegistryReads.LATEST, Scope.LIVE)
            .map(VersionEntry::number)
            .orElse(0));
  }

  private void assumeAll(SchemaMatcher matcher) {
    if (assumed.size() > MAX_ASSUMED) {
      throw RegistryError.LIMIT_REACHED.exception(
          "A check can assume at most %d versions".formatted(MAX_ASSUMED));
    }
    matcher.assumeLevel(level);
    assumed.forEach(one ->
        matcher.assume(one.subject, one.version, candidate(matcher, one.subject, one.schema)));
  }

  private Candidate candidate(SchemaMatcher matcher, String owner, Schema given) {
    return id == 0
        ? matcher.candidate(owner, given, normalize)
        : matcher.candidate(given, normalize);
  }
}
