package io.minikafka.audit;

import io.minikafka.caller.Caller;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * What connections have done recently. Forgetting an entry costs only one more event. Any thread.
 */
final class RecentRequests {
  private static final int MAX_ENTRIES = 4096;

  /** It has only a hash of the resource, whose name can be 32 KiB long. */
  private record Key(long connection, AuditAction action, int resource) {}

  /** The least recently used first. Guarded by this. */
  private final SequencedSet<Key> keys = new LinkedHashSet<>();

  /** Returns whether it is new. */
  synchronized boolean add(Caller caller, AuditAction action, String resource) {
    int before = keys.size();
    keys.addLast(new Key(caller.connection(), action, resource.hashCode()));
    boolean isNew = keys.size() > before;
    if (keys.size() > MAX_ENTRIES) {
      keys.removeFirst();
    }
    return isNew;
  }
}
