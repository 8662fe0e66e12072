package io.minikafka.registry;

import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.registry.format.SchemaType;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides which versions a caller sees: those of the subjects that it may read, those whose text it
 * has sent, those of the jobs and dead letters that it may read, and all that these refer to,
 * because a deserializer needs them. Never blocks.
 */
public final class Visibility {
  private final RegistryIndex index;
  private final SubjectAccess who;
  final SharedSubjects shared;

  /** What the index knows of a subject and its latest version. */
  public record Summary(int version, Optional<SchemaType> type, CompatibilityLevel level) {}

  Visibility(RegistryIndex index, SubjectAccess who) {
    this.index = index;
    this.who = who;
    this.shared = new SharedSubjects(index, who);
  }

  boolean allows(Action action, String subject) {
    return isGranted(action, subject) || shared.allows(action, subject);
  }

  /** A right on all topics covers a shared subject only if it covers those that use the subject. */
  boolean isGranted(Action action, String subject) {
    return who.allows(action, subject)
        && (!who.followsReferrers(action, subject) || allowsAReferrer(action, subject));
  }

  /** Follows the referrers up to subjects that have rights of their own, or no referrers. */
  private boolean allowsAReferrer(Action action, String subject) {
    Set<String> visited = new HashSet<>(Set.of(subject));
    Queue<String> pending = new ArrayDeque<>(visited);
    boolean denied = false;
    while (!pending.isEmpty()) {
      String next = pending.remove();
      List<String> referrers = referringSubjects(next);
      if (referrers.isEmpty()) {
        if (!shared.excludes(action, next)) {
          return true;
        }
        denied = true;
      }
      for (String referrer : referrers) {
        if (!who.allows(action, referrer)) {
          denied = true;
        } else if (!who.followsReferrers(action, referrer)) {
          return true;
        } else if (visited.add(referrer)) {
          pending.add(referrer);
        }
      }
    }
    // Without a denial, these subjects refer only to each other.
    return !denied;
  }

  private List<String> referringSubjects(String subject) {
    return index.versions(subject).stream()
        .flatMap(version -> index.referrers(subject, version.number()).stream())
        .flatMap(schema -> schema.uses.stream())
        .map(VersionEntry::subject)
        .distinct()
        .toList();
  }

  public boolean hasSubject(String subject) {
    return !index.versions(subject).isEmpty() && allows(Action.READ, subject);
  }

  /** Empty if the subject is hidden, or has no live version. */
  public Optional<Summary> summary(String subject) {
    return index.versions(subject, Scope.LIVE).reversed().stream()
        .findFirst()
        .filter(_ -> allows(Action.READ, subject))
        .map(latest ->
            new Summary(
                latest.number(),
                Optional.ofNullable(latest.schema().type),
                index.config(subject).compatibility().orElseThrow()));
  }

  public boolean hasId(int id) {
    return uses(id).findAny().isPresent();
  }

  public boolean hasGuid(UUID guid) {
    return uses(guid).findAny().isPresent();
  }

  Stream<VersionEntry> uses(int id) {
    SchemaEntry entry = index.schema(id);
    return entry == null ? Stream.empty() : entry.uses.stream().filter(this::sees);
  }

  Stream<VersionEntry> uses(UUID guid) {
    return index.schemas(guid).flatMap(entry -> uses(entry.id));
  }

  boolean sees(VersionEntry version) {
    return sees(version, new HashSet<>());
  }

  /** The limit on references also limits this recursion. */
  private boolean sees(VersionEntry version, Set<SchemaEntry> visited) {
    if (allows(Action.READ, version.subject())
        || shared.shows(version)
        || who.readsCopiesOf(version.subject())) {
      return true;
    }
    for (SchemaEntry referrer : index.referrers(version.subject(), version.number())) {
      for (VersionEntry use : visited.add(referrer) ? referrer.uses : List.<VersionEntry>of()) {
        if (sees(use, visited)) {
          return true;
        }
      }
    }
    return false;
  }
}
