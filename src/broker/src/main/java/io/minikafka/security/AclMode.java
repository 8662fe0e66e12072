package io.minikafka.security;

/** How ACLs apply while security is enabled. */
public enum AclMode {
  /** A request is denied unless an ACL allows it. */
  STRICT,
  /** Kafka's {@code allow.everyone.if.no.acl.found}: a resource without any ACL is open. */
  PERMISSIVE,
  /** Kafka without an authorizer: every client that a listener admits has full access. */
  OFF
}
