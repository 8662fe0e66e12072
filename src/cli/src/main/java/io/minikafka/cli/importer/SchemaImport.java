package io.minikafka.cli.importer;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.importer.Scope.Part;
import io.minikafka.cli.schema.SchemaClient;
import io.minikafka.cli.schema.VersionKey;
import io.minikafka.text.Listing;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Copies a schema registry with its IDs and versions. A pass compares both sides, and changes
 * nothing if it finds a conflict. The target is the only state, so an interrupted import is just
 * run again.
 *
 * <p>From the first change until {@link #close}, the target is in IMPORT mode, in which no client
 * can take an ID that the source is about to use.
 */
final class SchemaImport implements Closeable {
  private static final String IMPORT = "IMPORT";
  private static final Pattern GUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final int NAMES_SHOWN = 10;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(2);

  /** A pass reads the whole source, so a follower pauses for this many times as long. */
  private static final int PAUSE_FACTOR = 5;

  private final RegistryEndpoint source;
  private final SchemaClient target;
  private final Scope scope;
  private final Report report;
  private final boolean following;
  private Optional<String> modeToRestore = Optional.empty();
  private long nextPassNanos = System.nanoTime();
  private int copied;

  SchemaImport(
      RegistryEndpoint source, SchemaClient target, Scope scope, Report report, boolean following) {
    this.source = source;
    this.target = target;
    this.scope = scope;
    this.report = report;
    this.following = following;
  }

  void pass(Mode mode) throws IOException {
    report.clearSchemaFindings();
    try (var _ = target.admin().keepConnections()) {
      String targetMode = target.config("").getOwn().getMode();
      var schemas = new SourceSchemas(source, scope.subjects());
      var differences = new SchemaDifferences(schemas, target);
      boolean blocked = reportProblems(schemas, differences);
      if (mode == Mode.COPY && !blocked) {
        // The mode also makes the target skip deleted IDs, which even an empty source may have.
        if (following
            || schemas.versions().isEmpty()
            || !differences.isEmpty()
            || targetMode.equals(IMPORT)) {
          enterImportMode(targetMode);
        }
        if (!differences.isEmpty()) {
          copy(schemas, differences);
          differences = new SchemaDifferences(schemas, target);
          differences.conflicts.forEach(report::failSchemas);
        }
        reportMissing(differences);
      } else if (mode == Mode.VERIFY) {
        reportMissing(differences);
        if (targetMode.equals(IMPORT)) {
          report.note(
              "the target's registry takes no new schemas until an import ends its IMPORT mode");
        }
      }
      report.setSchemas(
          new Report.Schemas(schemas.versions().size(), copied, differences.toRegister.size()));
    }
  }

  /** Makes a pass if one is due. A follower outlasts an outage of either side. */
  void poll() {
    long startNanos = System.nanoTime();
    if (startNanos - nextPassNanos >= 0) {
      try {
        pass(Mode.COPY);
      } catch (IOException e) {
        report.failSchemas(e.getMessage() + "; retrying");
      }
      long nowNanos = System.nanoTime();
      nextPassNanos =
          nowNanos + Math.max(MIN_PAUSE.toNanos(), PAUSE_FACTOR * (nowNanos - startNanos));
    }
  }

  /** Returns whether there are any. */
  private boolean reportProblems(SourceSchemas schemas, SchemaDifferences differences) {
    List<String> problems = new ArrayList<>(differences.conflicts);
    unlessSkipped(Part.SCHEMA_RULES, "the target does not support", schemas.rules)
        .ifPresent(problems::add);
    unlessSkipped(
            Part.SCHEMA_CONTEXTS, "the target has only the default context, not", schemas.contexts)
        .ifPresent(problems::add);
    problems.forEach(report::failSchemas);
    return !problems.isEmpty();
  }

  private Optional<String> unlessSkipped(Part part, String problem, Collection<String> items) {
    if (items.isEmpty()) {
      return Optional.empty();
    }
    String text = problem + " " + Listing.of(List.copyOf(items), NAMES_SHOWN);
    if (scope.skips(part)) {
      report.note("skipped: " + text);
      return Optional.empty();
    }
    return Optional.of("%s; --skip %s accepts that".formatted(text, part));
  }

  private void reportMissing(SchemaDifferences differences) {
    differences.toRegister.forEach(
        one -> report.failSchemas("the target lacks " + VersionKey.of(one)));
    Set<VersionKey> missing = VersionKey.index(differences.toRegister).keySet();
    differences.toDelete.stream()
        .filter(key -> !missing.contains(key))
        .forEach(key -> report.failSchemas(key + " is deleted only on the source"));
    differences
        .toConfigure
        .keySet()
        .forEach(subject ->
            report.failSchemas(
                "the configs of %s differ"
                    .formatted(subject.isEmpty() ? "the registry" : subject)));
    unlessSkipped(
            Part.SCHEMA_GUIDS,
            "records that carry a GUID instead of an ID will not find",
            differences.otherGuids)
        .ifPresent(report::failSchemas);
  }

  private void enterImportMode(String current) throws IOException {
    // A target that is already in IMPORT mode was left so by an interrupted run.
    modeToRestore = modeToRestore.or(() -> Optional.of(current.equals(IMPORT) ? "" : current));
    if (!current.equals(IMPORT)) {
      setMode("", IMPORT);
    }
  }

  private void copy(SourceSchemas schemas, SchemaDifferences differences) throws IOException {
    Set<String> subjects = new TreeSet<>(differences.toConfigure.keySet());
    differences.toRegister.forEach(one -> subjects.add(one.getSubject()));
    differences.toDelete.forEach(key -> subjects.add(key.subject()));
    for (String subject : subjects) {
      if (!subject.isEmpty()) {
        // A subject's own mode would override IMPORT.
        setMode(subject, "");
      }
    }
    for (SchemaVersion one : differences.toRegister) {
      try {
        target.register(
            SchemaServiceRegisterRequest.newBuilder()
                .setSubject(one.getSubject())
                .setVersion(one.getVersion())
                .setId(one.getId())
                .setGuid(GUID.matcher(one.getGuid()).matches() ? one.getGuid() : "")
                .setSchema(one.getSchema()));
      } catch (CallFailedException e) {
        throw e.withPrefix(
            "cannot copy %s (run again to continue): ".formatted(VersionKey.of(one)));
      }
      copied++;
    }
    for (VersionKey key : differences.toDelete) {
      target.delete(
          SchemaServiceDeleteRequest.newBuilder()
              .setSubject(key.subject())
              .setVersion(key.version()));
    }
    for (String subject : subjects) {
      SchemaConfig config = Objects.requireNonNull(schemas.configs.get(subject));
      var change = SchemaClient.levelChange(subject, config.getCompatibility()).setSet(config);
      target.update(config.hasNormalize() ? change : change.addReset("normalize"));
    }
  }

  private void setMode(String subject, String mode) throws IOException {
    var change = SchemaServiceUpdateConfigRequest.newBuilder().setSubject(subject).setForce(true);
    target.update(
        mode.isEmpty()
            ? change.addReset("mode")
            : change.setSet(SchemaConfig.newBuilder().setMode(mode)));
  }

  @Override
  public void close() throws IOException {
    if (modeToRestore.isPresent()) {
      try {
        setMode("", modeToRestore.get());
      } catch (CallFailedException e) {
        throw e.withPrefix("the target's registry is still in IMPORT mode; run the import again: ");
      }
    }
  }
}
