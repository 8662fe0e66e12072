package io.minikafka.security.login;

import io.minikafka.caller.UserGroups;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap that data port connections use for the groups in their tokens. A token can have
 * many groups, and its connection keeps them while it is open. Connections with the same groups
 * therefore share one copy. Thread-safe.
 */
final class ConnectionGroups {
  private static final System.Logger LOG = System.getLogger(ConnectionGroups.class.getName());
  private static final int SET_BYTES = 128;
  private static final int NAME_BYTES = 56;

  private record Shared(UserGroups groups, int connections) {}

  private final long maxBytes;

  // Guarded by this.
  private final Map<UserGroups, Shared> shared = new HashMap<>();
  private long usedBytes;
  private boolean warned;

  ConnectionGroups(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the shared copy of the groups, which the caller must later {@link #release}. If a new
   * copy would exceed the limit, the result is {@link UserGroups#UNKNOWN}. The connection is not
   * refused, so that clients that need no group ACL keep working.
   */
  synchronized UserGroups acquire(UserGroups groups) {
    if (groups.names().isEmpty()) {
      return groups;
    }
    Shared old = shared.getOrDefault(groups, new Shared(groups, 0));
    long addedBytes = old.connections == 0 ? bytes(groups) : 0;
    if (usedBytes + addedBytes > maxBytes) {
      LOG.log(
          warned ? Level.DEBUG : Level.WARNING,
          "The groups of connected tokens exceed their 1/32 of the heap, so further connections get unknown groups; put fewer groups in tokens, or give the broker more memory");
      warned = true;
      return UserGroups.UNKNOWN;
    }
    usedBytes += addedBytes;
    shared.put(old.groups, new Shared(old.groups, old.connections + 1));
    return old.groups;
  }

  synchronized void release(UserGroups groups) {
    Shared old = shared.get(groups);
    if (old != null && old.connections > 1) {
      shared.put(groups, new Shared(old.groups, old.connections - 1));
    } else if (old != null) {
      shared.remove(groups);
      usedBytes -= bytes(groups);
    }
  }

  private static long bytes(UserGroups groups) {
    return SET_BYTES
        + groups.names().stream()
            .mapToLong(name -> NAME_BYTES + name.length() * (isLatin1(name) ? 1L : 2L))
            .sum();
  }

  private static boolean isLatin1(String name) {
    return name.chars().allMatch(c -> c <= 0xff);
  }
}
