package io.minikafka.registry;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The versions whose text a caller has recently sent, and which are therefore not secret from it. A
 * serializer looks up an import by its text, and refers to it by number in its next request. From
 * then on that reference makes the import visible, so nothing is stored. Any thread.
 */
final class PresentedVersions {
  private static final int MAX_ENTRIES = 1024;

  private record Entry(String caller, VersionEntry version) {}

  private final SequencedSet<Entry> entries = new LinkedHashSet<>();

  synchronized void add(SubjectAccess who, VersionEntry version) {
    entries.addLast(new Entry(who.name(), version));
    if (entries.size() > MAX_ENTRIES) {
      entries.removeFirst();
    }
  }

  synchronized boolean contains(SubjectAccess who, VersionEntry version) {
    return entries.contains(new Entry(who.name(), version));
  }
}
