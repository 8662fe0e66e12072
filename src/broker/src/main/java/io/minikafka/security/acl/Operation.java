package io.minikafka.security.acl;

/** What an ACL allows or denies. The names are Kafka's and are stored. */
public enum Operation {
  ALL,
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE;

  boolean includes(Operation wanted) {
    return this == ALL || this == wanted;
  }

  /** Whether allowing this also allows {@code wanted}. Denying has no such implications. */
  public boolean implies(Operation wanted) {
    return includes(wanted)
        || switch (this) {
          case READ, WRITE, DELETE, ALTER -> wanted == DESCRIBE;
          case ALTER_CONFIGS -> wanted == DESCRIBE_CONFIGS;
          default -> false;
        };
  }
}
