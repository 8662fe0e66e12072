package io.minikafka.registry;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.registry.RegistryRecord.Settings;
import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.registry.format.Incompatibility;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The changes and compatibility checks of one caller. Each method authorizes, and returns after the
 * fsync. For configs and modes, the empty subject stands for the registry.
 */
public final class RegistryWrites {
  private static final System.Logger LOG = System.getLogger(RegistryWrites.class.getName());
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\s]*");

  private final SchemaMatcher matcher;
  private final RegistryReads reads;
  private final RegistryIndex index;
  private final IdAllocator ids;
  private final InstantSource clock;
  private final Runnable onRegistered;
  private boolean dryRun;

  RegistryWrites(
      SchemaMatcher matcher, IdAllocator ids, InstantSource clock, Runnable onRegistered) {
    this.matcher = matcher;
    this.reads = matcher.reads();
    this.index = reads.index;
    this.ids = ids;
    this.clock = clock;
    this.onRegistered = onRegistered;
  }

  public RegistryReads reads() {
    return reads;
  }

  /** With true, the rest of the call makes its checks but stores nothing. */
  public RegistryWrites dryRun(boolean enabled) {
    dryRun |= enabled;
    return this;
  }

  /** Tells what a registration would find, whatever the mode. The rest of the call is a dry run. */
  public Verification.Outcome verify(Verification request) {
    dryRun = true;
    return request.run(matcher);
  }

  public StoredSchema find(String subject, Schema schema, boolean normalize, Scope scope) {
    return matcher.find(subject, schema, normalize, scope);
  }

  public Registration register(String subject, Schema schema, boolean normalize) {
    return register(subject, schema, normalize, 0, 0, "");
  }

  /**
   * @param id 0, except in IMPORT mode
   * @param version 0 for the next
   * @param guid empty, or in IMPORT mode the source's, which also covers metadata that is not kept
   */
  public Registration register(
      String subject, Schema schema, boolean normalize, int id, int version, String guid) {
    return audited(
        AuditAction.SCHEMA_REGISTER,
        subject,
        change -> {
          Registration done = add(subject, schema, normalize, id, version, guid);
          if (done.created()) {
            change.applied(event ->
                event.after("id", done.stored().id()).after("version", done.stored().version()));
          }
          return done;
        });
  }

  /** Returns after the fsync of the change's audit event. */
  private <T> T audited(AuditAction action, String subject, Function<Audit.Change, T> body) {
    if (dryRun) {
      return body.apply(Audit.Change.IGNORED);
    }
    var thrown = new AtomicReference<RegistryException>();
    Result<T> result =
        reads
            .who
            .<T>audit(
                action,
                subject,
                change -> {
                  try {
                    return CompletableFuture.completedFuture(Result.done(body.apply(change)));
                  } catch (RegistryException e) {
                    thrown.set(e);
                    return Result.refusedFuture(e.toRefusal());
                  }
                })
            .join();
    return switch (result) {
      case Result.Done<T>(T value) -> value;
      case Result.Refused<T>(var why) ->
          throw Objects.requireNonNullElseGet(
              thrown.get(),
              () ->
                  (why.error() == BrokerError.STORAGE_FAILED
                          ? RegistryError.STORAGE_FAILED
                          : RegistryError.UNAVAILABLE)
                      .exception(why.message()));
    };
  }

  private Registration add(
      String subject, Schema schema, boolean normalize, int id, int version, String guid) {
    if (id == 0 && version == 0) {
      matcher.authorize(Action.REGISTER, subject, schema, normalize);
    } else {
      // All subjects share the IDs, so choosing one takes a right on the whole registry.
      reads.require(Action.REGISTER, id == 0 ? subject : "");
    }
    RegistrationRules.requireValid(subject);
    if (id < 0 || version < 0) {
      throw SchemaMatcher.invalid("its ID and version must be positive");
    }
    // An import must mean the same before and after it has copied the configs.
    Candidate candidate =
        id == 0
            ? matcher.candidate(subject, schema, normalize)
            : matcher.candidate(schema, normalize);
    var rules = new RegistrationRules(matcher, subject, clock.millis(), dryRun);
    if (id == 0) {
      return logged(rules.register(candidate, version, ids));
    }
    // The source's text keeps the source's GUID, even if our canonical text differs.
    boolean verbatim = !normalize && !BASE64.matcher(schema.text()).matches();
    return logged(
        rules.importAs(
            verbatim ? candidate.withText(schema.text()) : candidate,
            id,
            version,
            parseGuid(guid)));
  }

  private static Optional<UUID> parseGuid(String guid) {
    try {
      return Optional.of(guid).filter(text -> !text.isEmpty()).map(UUID::fromString);
    } catch (IllegalArgumentException _) {
      throw SchemaMatcher.invalid("its GUID '%s' is not a UUID".formatted(Echo.of(guid)));
    }
  }

  private Registration logged(Registration done) {
    StoredSchema stored = done.stored();
    if (done.created() && !dryRun) {
      onRegistered.run();
      log(
          "Registered schema %d as version %d".formatted(stored.id(), stored.version()),
          stored.subject());
    }
    return done;
  }

  private void commit(List<RegistryRecord> records) {
    if (dryRun) {
      reads.store.requireIntact();
    } else {
      reads.store.commit(index, records);
    }
  }

  private void log(String change, String subject) {
    if (dryRun) {
      return;
    }
    String target = subject.isEmpty() ? "the schema registry" : "subject '" + subject + "'";
    LOG.log(
        System.Logger.Level.INFO,
        () -> Printable.of(change + " of " + target + " for " + reads.who.name()));
  }

  /** Against the versions that the subject's level selects. */
  public List<Incompatibility> check(String subject, Schema schema, boolean normalize) {
    reads.require(Action.READ, subject);
    return matcher.incompatibilities(subject, newCandidate(subject, schema, normalize));
  }

  /** Against one version. A subject without versions has a latest one that accepts anything. */
  public List<Incompatibility> check(
      String subject, int version, Schema schema, boolean normalize) {
    reads.require(Action.READ, subject);
    Optional<VersionEntry> other = reads.findEntry(subject, version, Scope.LIVE);
    if (other.isEmpty() && version != RegistryReads.LATEST) {
      throw RegistryReads.versionNotFound(version);
    }
    return matcher.incompatibilities(
        subject, newCandidate(subject, schema, normalize), other.stream().toList());
  }

  private Candidate newCandidate(String subject, Schema schema, boolean normalize) {
    Candidate candidate = matcher.candidate(subject, schema, normalize);
    matcher.requireValidAsNew(subject, candidate);
    return candidate;
  }

  /** Returns the version's number. */
  public int deleteVersion(String subject, int version, boolean permanent) {
    reads.require(Action.DELETE, subject);
    VersionEntry entry = reads.entry(subject, version, Scope.ALL);
    if (entry.deleted() != permanent) {
      throw (permanent
              ? RegistryError.VERSION_NOT_SOFT_DELETED
              : RegistryError.VERSION_SOFT_DELETED)
          .exception(
              "Version %d of subject '%s' %s"
                  .formatted(entry.number(), Echo.of(subject), wrongStep(permanent)));
    }
    return delete(subject, List.of(entry), permanent).getFirst();
  }

  /** Returns the numbers of the deleted versions. */
  public List<Integer> deleteSubject(String subject, boolean permanent) {
    return deleteSubject(subject, permanent, List.of());
  }

  /**
   * @param expected the versions that a preview showed; empty accepts any
   */
  public List<Integer> deleteSubject(String subject, boolean permanent, List<Integer> expected) {
    reads.require(Action.DELETE, subject);
    reads.requireSubject(subject, Scope.ALL);
    List<VersionEntry> live = index.versions(subject, Scope.LIVE);
    if (live.isEmpty() != permanent) {
      throw (permanent
              ? RegistryError.SUBJECT_NOT_SOFT_DELETED
              : RegistryError.SUBJECT_SOFT_DELETED)
          .exception("Subject '%s' %s".formatted(Echo.of(subject), wrongStep(permanent)));
    }
    List<VersionEntry> versions = permanent ? index.versions(subject) : live;
    if (!expected.isEmpty()
        && !versions.stream().allMatch(one -> expected.contains(one.number()))) {
      throw RegistryError.NOT_PERMITTED.exception(
          Refusal.sincePreview("Subject '%s' has gained a version".formatted(Echo.of(subject)))
              .message());
    }
    return delete(subject, versions, permanent);
  }

  private static String wrongStep(boolean permanent) {
    return permanent
        ? "must be soft-deleted before it is deleted permanently"
        : "is already soft-deleted; it can now be deleted permanently";
  }

  private List<Integer> delete(String subject, List<VersionEntry> versions, boolean permanent) {
    return audited(
        AuditAction.SCHEMA_DELETE,
        subject,
        change -> {
          List<Integer> numbers = remove(subject, versions, permanent);
          change.applied(event -> event.before("versions", numbers).detail("permanent", permanent));
          return numbers;
        });
  }

  private List<Integer> remove(String subject, List<VersionEntry> versions, boolean permanent) {
    RegistrationRules.requireWritable(index, subject);
    commit(
        permanent
            ? DeletionRules.permanent(index, subject, versions)
            : DeletionRules.soft(index, subject, versions));
    log(
        (permanent ? "Permanently deleted " : "Soft-deleted ")
            + (versions.size() == 1 ? "version " + versions.getFirst().number() : "all versions"),
        subject);
    return versions.stream().map(VersionEntry::number).toList();
  }

  /** Keeps the values that {@code config} leaves empty, and returns all that are now set. */
  public Config setConfig(String subject, Config config) {
    Settings old = settingsToChange(subject);
    RegistrationRules.requireWritable(index, subject);
    Config merged = config.over(old.config());
    store(new Settings(subject, merged, old.mode()));
    return merged;
  }

  /** Returns the config that was in force. */
  public Config deleteConfig(String subject) {
    Settings old = settingsToChange(subject);
    RegistrationRules.requireWritable(index, subject);
    if (!subject.isEmpty() && old.config().equals(Config.EMPTY)) {
      throw RegistryError.SUBJECT_NOT_FOUND.exception(
          "Subject '%s' has no config of its own".formatted(Echo.of(subject)));
    }
    Config before = index.config(subject);
    store(new Settings(subject, Config.EMPTY, old.mode()));
    return before;
  }

  /**
   * @param force whether IMPORT mode may begin although there are live versions
   */
  public void setMode(String subject, Mode mode, boolean force) {
    Settings old = settingsToChange(subject);
    requireMayEnter(subject, mode, force);
    store(new Settings(subject, old.config(), Optional.of(mode)));
  }

  /** What a change starts from. The right to configure does not imply the right to read. */
  public <T> T ownSettings(
      String subject, BiFunction<Optional<Config>, Optional<Mode>, T> convert) {
    Settings own = settingsToChange(subject);
    return convert.apply(Optional.of(own.config()), own.mode());
  }

  /** Replaces both at once. A read-only config can change only together with the mode. */
  public void replaceSettings(String subject, Config config, Optional<Mode> mode, boolean force) {
    Settings old = settingsToChange(subject);
    if (!config.equals(old.config())
        && (mode.equals(old.mode())
            || (!subject.isEmpty() && index.mode("") == Mode.READONLY_OVERRIDE))) {
      RegistrationRules.requireWritable(index, subject);
    }
    mode.ifPresent(wanted -> requireMayEnter(subject, wanted, force));
    store(new Settings(subject, config, mode));
  }

  private void requireMayEnter(String subject, Mode mode, boolean force) {
    if (mode == Mode.IMPORT && index.mode(subject) != Mode.IMPORT) {
      reads.require(Action.REGISTER, "");
      Stream<String> affected = subject.isEmpty() ? index.subjects().stream() : Stream.of(subject);
      if (!force && affected.anyMatch(name -> !index.versions(name, Scope.LIVE).isEmpty())) {
        throw RegistryError.NOT_PERMITTED.exception(
            "There are schemas already, so IMPORT mode needs force=true");
      }
    }
  }

  /** Returns the mode that was set. */
  public Mode deleteMode(String subject) {
    Settings old = settingsToChange(subject);
    if (!subject.isEmpty() && old.mode().isEmpty()) {
      throw RegistryError.SUBJECT_NOT_FOUND.exception(
          "Subject '%s' has no mode of its own".formatted(Echo.of(subject)));
    }
    store(new Settings(subject, old.config(), Optional.empty()));
    return old.mode().orElse(Mode.READWRITE);
  }

  private Settings settingsToChange(String subject) {
    reads.require(Action.CONFIGURE, subject);
    if (!subject.isEmpty()) {
      RegistrationRules.requireValid(subject);
    }
    return index.settings(subject);
  }

  private void store(Settings settings) {
    if (!settings.equals(index.settings(settings.subject()))) {
      String subject = settings.subject();
      boolean wasImporting = index.mode(subject) == Mode.IMPORT;
      Settings old = index.settings(subject);
      var _ =
          audited(
              AuditAction.SCHEMA_CONFIGURE,
              subject,
              change -> {
                commit(index.recordsOf(settings));
                if (wasImporting || index.mode(subject) == Mode.IMPORT) {
                  ids.skipIdsOfSource();
                }
                change.applied(event -> event.difference(values(old), values(settings)));
                return settings;
              });
      log(
          "Changed the settings (now %s, %s, normalize=%b, validateNewSchemas=%b)"
              .formatted(
                  matcher.level(subject),
                  index.mode(subject),
                  index.config(subject).normalize().orElse(false),
                  index.config(subject).validateNewSchemas().orElse(true)),
          subject);
    }
  }

  private static Map<String, Object> values(Settings settings) {
    Map<String, Object> values = new HashMap<>();
    settings.config().compatibility().ifPresent(level -> values.put("compatibility", level));
    settings.config().normalize().ifPresent(on -> values.put("normalize", on));
    settings.config().validateNewSchemas().ifPresent(on -> values.put("validateNewSchemas", on));
    settings.mode().ifPresent(mode -> values.put("mode", mode));
    return values;
  }
}
