package io.minikafka.registry;

import io.minikafka.registry.SubjectAccess.Action;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides which versions a caller sees: those of the subjects that it may read, and all that these
 * refer to, because a deserializer needs them. Never blocks.
 */
public final class Visibility {
  private final RegistryIndex index;
  private final SubjectAccess who;

  Visibility(RegistryIndex index, SubjectAccess who) {
    this.index = index;
    this.who = who;
  }

  public boolean hasSubject(String subject) {
    return !index.versions(subject).isEmpty() && who.allows(Action.READ, subject);
  }

  public boolean hasId(int id) {
    return uses(id).findAny().isPresent();
  }

  public boolean hasGuid(UUID guid) {
    return uses(guid).findAny().isPresent();
  }

  Stream<VersionEntry> uses(int id) {
    SchemaEntry entry = index.schema(id);
    return entry == null
        ? Stream.empty()
        : entry.uses.stream().filter(use -> sees(use.subject(), use.number()));
  }

  Stream<VersionEntry> uses(UUID guid) {
    return index.schemas(guid).flatMap(entry -> uses(entry.id));
  }

  boolean sees(String subject, int number) {
    return who.allows(Action.READ, subject) || seesReferrer(subject, number, new HashSet<>());
  }

  /** The limit on references also limits this recursion. */
  private boolean seesReferrer(String subject, int number, Set<SchemaEntry> visited) {
    for (SchemaEntry referrer : index.referrers(subject, number)) {
      for (VersionEntry use : visited.add(referrer) ? referrer.uses : List.<VersionEntry>of()) {
        if (who.allows(Action.READ, use.subject())
            || seesReferrer(use.subject(), use.number(), visited)) {
          return true;
        }
      }
    }
    return false;
  }
}
