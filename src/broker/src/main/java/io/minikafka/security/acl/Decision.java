package io.minikafka.security.acl;

import org.jspecify.annotations.Nullable;

/**
 * The result of checking one operation on one resource.
 *
 * @param acl the ACL that decided; null if none did
 */
record Decision(boolean allowed, @Nullable Acl acl) {
  /** No ACL allows it. */
  static final Decision NO_ACL = new Decision(false, null);

  /** The mode is permissive, and the resource has no ACL. */
  static final Decision OPEN = new Decision(true, null);

  static Decision by(Acl acl) {
    return new Decision(!acl.deny(), acl);
  }
}
