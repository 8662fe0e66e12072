package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.ForgottenIds;
import io.minikafka.registry.RegistryRecord.IdRemoved;
import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.RegistryRecord.Retired;
import io.minikafka.registry.RegistryRecord.Settings;
import io.minikafka.registry.RegistryRecord.Submission;
import io.minikafka.registry.RegistryRecord.SubmissionRemoved;
import io.minikafka.registry.RegistryRecord.Text;
import io.minikafka.registry.RegistryRecord.Validation;
import io.minikafka.registry.RegistryRecord.VersionRemoved;
import io.minikafka.registry.RegistryRecord.VersionSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry's state without the texts. One thread applies durable records; any thread reads
 * without a lock, because each list is immutable and replaced as a whole.
 */
final class RegistryIndex {
  // The heap of each kind of entry, without the characters of names.
  static final int SCHEMA_BYTES = 176;
  private static final int VERSION_BYTES = 48;
  private static final int SUBJECT_BYTES = 104;
  private static final int REFERENCE_BYTES = 220;
  private static final int SETTINGS_BYTES = 180;
  private static final int SUBMISSION_BYTES = 240;

  private record VersionKey(String subject, int number) {}

  private final NavigableMap<String, List<VersionEntry>> subjects = new ConcurrentSkipListMap<>();
  private final Map<Integer, SchemaEntry> byId = new ConcurrentSkipListMap<>();
  private final NavigableSet<SchemaEntry> byGuid =
      new ConcurrentSkipListSet<>(
          Comparator.<SchemaEntry>comparingLong(entry -> entry.guidHigh)
              .thenComparingLong(entry -> entry.guidLow)
              .thenComparingInt(entry -> entry.id));
  private final Map<VersionKey, List<SchemaEntry>> referrers = new ConcurrentHashMap<>();
  private final Map<String, Settings> settings = new ConcurrentHashMap<>();
  private final Map<String, List<Submission>> submissions = new ConcurrentHashMap<>();
  private final AtomicLong heapBytes = new AtomicLong();
  private final AtomicLong textChars = new AtomicLong();
  private final AtomicInteger highestId = new AtomicInteger();
  private volatile IdRanges forgotten = IdRanges.EMPTY;

  NavigableSet<String> subjects() {
    return subjects.navigableKeySet();
  }

  /** Ascending, with the soft-deleted ones. Does not allocate. */
  List<VersionEntry> versions(String subject) {
    return subjects.getOrDefault(subject, List.of());
  }

  List<VersionEntry> versions(String subject, Scope scope) {
    return versions(subject).stream().filter(one -> scope.includes(one.deleted())).toList();
  }

  Optional<VersionEntry> version(String subject, int number) {
    return versions(subject).stream().filter(one -> one.number() == number).findAny();
  }

  @Nullable SchemaEntry schema(int id) {
    return byId.get(id);
  }

  /** By ascending ID, with the retired ones. */
  Stream<SchemaEntry> schemas() {
    return byId.values().stream();
  }

  /** An import can give one schema several IDs. */
  Stream<SchemaEntry> schemas(UUID guid) {
    var first = new SchemaEntry(new Meaning(0, guid, 0));
    var last = new SchemaEntry(new Meaning(Integer.MAX_VALUE, guid, 0));
    return byGuid.subSet(first, true, last, true).stream().filter(one -> !one.isRetired());
  }

  List<SchemaEntry> referrers(String subject, int number) {
    return referrers.getOrDefault(new VersionKey(subject, number), List.of());
  }

  List<Submission> submissions(String subject) {
    return submissions.getOrDefault(subject, List.of());
  }

  Settings settings(String subject) {
    return settings.getOrDefault(subject, Settings.none(subject));
  }

  Config config(String subject) {
    return settings(subject).config().over(settings("").config()).over(Config.DEFAULT);
  }

  Mode mode(String subject) {
    Mode global = settings("").mode().orElse(Mode.READWRITE);
    return global == Mode.READONLY_OVERRIDE ? global : settings(subject).mode().orElse(global);
  }

  IdRanges forgotten() {
    return forgotten;
  }

  int highestId() {
    return highestId.get();
  }

  long heapBytes() {
    return heapBytes.get();
  }

  long textChars() {
    return textChars.get();
  }

  /** How much heap the record would add. */
  long growth(RegistryRecord record) {
    return switch (record) {
      case Text(Meaning meaning, Schema schema) ->
          (byId.containsKey(meaning.id()) ? 0 : SCHEMA_BYTES) + bytes(schema.references());
      case VersionSet set when version(set.subject(), set.number()).isEmpty() ->
          subjects.containsKey(set.subject()) ? VERSION_BYTES : bytes(set.subject(), 1);
      case Settings changed -> settingsGrowth(merged(changed));
      case Validation changed -> settingsGrowth(merged(changed));
      case Submission one -> bytes(one);
      default -> 0;
    };
  }

  void apply(long offset, RegistryRecord record) {
    switch (record) {
      case Text(Meaning meaning, Schema schema) -> {
        entry(meaning).type = schema.type();
        setText(entry(meaning), offset, schema.text().length(), schema.references());
      }
      case Retired(Meaning meaning) -> setText(entry(meaning), SchemaEntry.NO_TEXT, 0, List.of());
      case IdRemoved(int id) -> removeId(id);
      case ForgottenIds(IdRanges ids) -> forgotten = ids;
      case VersionSet set -> {
        // All versions share one copy of the name.
        List<VersionEntry> others = versions(set.subject());
        String subject = others.isEmpty() ? set.subject() : others.getFirst().subject();
        replaceVersion(
            subject,
            set.number(),
            new VersionEntry(
                subject, set.number(), entry(set.meaning()), set.deleted(), set.timestampMs()));
      }
      case VersionRemoved(String subject, int number) -> replaceVersion(subject, number, null);
      case Settings changed -> replaceSettings(merged(changed));
      case Validation changed -> replaceSettings(merged(changed));
      case Submission one -> replaceSubmission(one, one);
      case SubmissionRemoved(Submission one) -> replaceSubmission(one, null);
    }
  }

  private void replaceSubmission(Submission old, @Nullable Submission added) {
    List<Submission> before = submissions(old.subject());
    List<Submission> now = replace(before, old, added);
    heapBytes.addAndGet((now.size() - before.size()) * bytes(old));
    submissions.compute(old.subject(), (_, _) -> now.isEmpty() ? null : now);
  }

  /** The records that store these settings. */
  List<RegistryRecord> recordsOf(Settings wanted) {
    Settings others = wanted.withValidation(Optional.empty());
    return merged(others).equals(wanted)
        ? List.of(others)
        : List.of(others, new Validation(wanted.subject(), wanted.config().validateNewSchemas()));
  }

  private Settings merged(Settings record) {
    return record.withValidation(settings(record.subject()).config().validateNewSchemas());
  }

  private Settings merged(Validation record) {
    return settings(record.subject()).withValidation(record.enabled());
  }

  private long settingsGrowth(Settings changed) {
    return bytes(changed) - bytes(settings(changed.subject()));
  }

  private void replaceSettings(Settings changed) {
    heapBytes.addAndGet(settingsGrowth(changed));
    settings.compute(changed.subject(), (_, _) -> changed.isEmpty() ? null : changed);
  }

  private SchemaEntry entry(Meaning meaning) {
    SchemaEntry entry = byId.get(meaning.id());
    if (entry == null) {
      entry = new SchemaEntry(meaning);
      byId.put(entry.id, entry);
      byGuid.add(entry);
      heapBytes.addAndGet(SCHEMA_BYTES);
      highestId.accumulateAndGet(entry.id, Math::max);
    }
    return entry;
  }

  private void removeId(int id) {
    SchemaEntry entry = byId.get(id);
    if (entry != null && entry.isRetired()) {
      setText(entry, SchemaEntry.NO_TEXT, 0, List.of());
      byId.remove(id);
      byGuid.remove(entry);
      heapBytes.addAndGet(-SCHEMA_BYTES);
    }
  }

  private void setText(SchemaEntry entry, long offset, int chars, List<Reference> references) {
    entry.references.forEach(target -> replaceReferrer(target, entry, null));
    references.forEach(target -> replaceReferrer(target, entry, entry));
    heapBytes.addAndGet(bytes(references) - bytes(entry.references));
    textChars.addAndGet(chars - entry.textChars);
    entry.references = references;
    entry.textChars = chars;
    entry.offset = offset;
  }

  private void replaceReferrer(Reference target, SchemaEntry old, @Nullable SchemaEntry added) {
    List<SchemaEntry> now = replace(referrers(target.subject(), target.version()), old, added);
    referrers.compute(
        new VersionKey(target.subject(), target.version()), (_, _) -> now.isEmpty() ? null : now);
  }

  private void replaceVersion(String subject, int number, @Nullable VersionEntry added) {
    VersionEntry old = version(subject, number).orElse(null);
    // The ID must resolve before its subject shows it, and throughout a soft deletion.
    if (added != null) {
      added.schema().uses = replace(added.schema().uses, old, added);
    }
    List<VersionEntry> now = new ArrayList<>(replace(versions(subject), old, added));
    now.sort(Comparator.comparingInt(VersionEntry::number));
    heapBytes.addAndGet(bytes(subject, now.size()) - bytes(subject, versions(subject).size()));
    subjects.compute(subject, (_, _) -> now.isEmpty() ? null : List.copyOf(now));
    if (old != null && !old.equals(added)) {
      old.schema().uses = replace(old.schema().uses, old, null);
    }
  }

  private static <T> List<T> replace(List<T> list, @Nullable T old, @Nullable T added) {
    List<T> copy = new ArrayList<>(list);
    copy.remove(old);
    if (added != null) {
      copy.add(added);
    }
    return List.copyOf(copy);
  }

  private static long bytes(String subject, long versions) {
    return versions == 0 ? 0 : SUBJECT_BYTES + bytes(subject) + versions * VERSION_BYTES;
  }

  private static long bytes(List<Reference> references) {
    return references.stream()
        .mapToLong(one -> REFERENCE_BYTES + bytes(one.name()) + bytes(one.subject()))
        .sum();
  }

  private static long bytes(Settings settings) {
    return settings.isEmpty() ? 0 : SETTINGS_BYTES + bytes(settings.subject());
  }

  private static long bytes(Submission one) {
    return SUBMISSION_BYTES + bytes(one.subject()) + bytes(one.user());
  }

  private static long bytes(String name) {
    return (long) Character.BYTES * name.length();
  }
}
