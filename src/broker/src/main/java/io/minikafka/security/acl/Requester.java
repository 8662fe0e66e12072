package io.minikafka.security.acl;

import io.minikafka.caller.UserGroups;
import java.util.Set;

/**
 * The client that one authorization decision is about.
 *
 * @param localGroups the current groups of the local user with this name
 */
record Requester(String name, String host, UserGroups groups, Set<String> localGroups) {
  boolean isNamedBy(Acl acl) {
    if (!acl.forGroup()) {
      return acl.grantee().equals(name) || acl.grantee().equals(Acl.ANY);
    }
    String group = acl.grantee();
    return switch (groups.source()) {
      case LOCAL -> localGroups.contains(group);
      // A token gets the allows of the local user with the same name, so the denies of that user's
      // groups apply to it too.
      case TOKEN -> groups.names().contains(group) || (acl.deny() && localGroups.contains(group));
      case UNKNOWN -> acl.deny();
    };
  }

  boolean isCoveredBy(Acl acl, Operation operation) {
    return isNamedBy(acl) && acl.covers(operation, host);
  }
}
