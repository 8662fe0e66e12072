package io.minikafka.audit;

import static io.minikafka.audit.Category.ACCESS;
import static io.minikafka.audit.Category.APPLICATIONS;
import static io.minikafka.audit.Category.CHANGES;
import static io.minikafka.audit.Category.DENIALS;
import static io.minikafka.audit.Category.ROUTINE;

import java.util.Locale;

/** What an event reports. The names are published; see docs/reference/audit.md. */
public enum AuditAction {
  TOPIC_CREATE(CHANGES),
  TOPIC_CONFIGURE(CHANGES),
  TOPIC_ADD_PARTITIONS(CHANGES),
  TOPIC_DELETE_RECORDS(CHANGES),
  TOPIC_DELETE(CHANGES),
  TOPIC_RESTORE(CHANGES),
  TOPIC_REPAIR(CHANGES),
  TOPIC_IMPORT(CHANGES),
  GROUP_CONFIGURE(CHANGES),
  GROUP_RESET(APPLICATIONS),
  GROUP_UNDO_RESET(APPLICATIONS),
  GROUP_DELETE_OFFSETS(CHANGES),
  GROUP_DELETE(CHANGES),
  GROUP_REMOVE_MEMBERS(APPLICATIONS),
  GROUP_REDRIVE(APPLICATIONS),
  GROUP_COMMIT(ROUTINE),
  TRANSACTION_ABORT(APPLICATIONS),
  TRANSACTION_FENCE(APPLICATIONS),
  SCHEMA_REGISTER(APPLICATIONS),
  SCHEMA_CONFIGURE(CHANGES),
  SCHEMA_DELETE(CHANGES),
  USER_CREATE(CHANGES),
  USER_SET_PASSWORD(CHANGES),
  USER_SET_GROUPS(CHANGES),
  USER_DELETE_CREDENTIAL(CHANGES),
  USER_DELETE(CHANGES),
  ACL_CREATE(CHANGES),
  ACL_DELETE(CHANGES),
  QUOTA_SET(CHANGES),
  BROKER_CONFIGURE(CHANGES),
  BROKER_CLOSE_CONNECTION(CHANGES),
  BROKER_RESUME_RETENTION(CHANGES),
  BROKER_FINALIZE_UPGRADE(CHANGES),
  BUCKET_CLAIM(CHANGES),
  BUCKET_ERASE_HISTORY(CHANGES),
  BUCKET_ACCEPT_LOSS(CHANGES),
  CLUSTER_DECOMMISSION(CHANGES),
  CLUSTER_DELETE(CHANGES),
  RECORDS_APPEND(ACCESS),
  RECORDS_RESEND(ACCESS),
  RECORDS_SEARCH(ACCESS),
  RECORDS_READ(ACCESS),
  RECORDS_TAIL(ACCESS),
  BACKUP_CREATE(ACCESS),
  CONSOLE_LOGIN(ACCESS),
  CONSOLE_LOGOUT(ACCESS),
  AUTH_FAILURE(DENIALS),
  AUTH_DENIAL(DENIALS),
  AUDIT_START(CHANGES),
  AUDIT_STOP(CHANGES),
  AUDIT_DISABLE(CHANGES),
  AUDIT_OVERFLOW(CHANGES),
  AUDIT_GAP(CHANGES);

  final Category category;
  private final String text =
      name().toLowerCase(Locale.ROOT).replaceFirst("_", ".").replace('_', '-');

  AuditAction(Category category) {
    this.category = category;
  }

  /** For example {@code topic.add-partitions}. */
  public String text() {
    return text;
  }

  /** Whether the event's resource is a topic. */
  boolean isOnTopic() {
    return name().startsWith("TOPIC_") || name().startsWith("RECORDS_");
  }
}
