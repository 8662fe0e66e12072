package io.minikafka.broker.health;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The broker's checks, in the order of a report. Their IDs are published. */
public enum Check {
  BROKER("recover/troubleshooting.md#groups-are-unavailable"),
  CLUSTER("recover/cluster.md#find-the-problem"),
  DISK("recover/troubleshooting.md#the-disk-is-full"),
  PARTITIONS("recover/corruption.md#a-partition-is-offline"),
  CORRUPTION("recover/corruption.md#corrupt-records"),
  BUCKET("recover/bucket.md"),
  RETENTION_HOLD("operate/retention-hold.md"),
  CERTIFICATES("operate/security.md#rotation"),
  LIMITS("operate/sizing.md#memory"),
  LAG("recover/alerts.md#minikafkaunreadrecordsdeleted"),
  QUEUES("recover/alerts.md#minikafkaqueuejobsfailed"),
  TRANSACTIONS("develop/transactions.md#inspect-and-abort"),
  DEAD_LETTERS("recover/alerts.md#minikafkadeadlettersblocked"),
  FINISHED_JOBS("develop/topics.md#delete-finished-jobs"),
  SCHEDULES("recover/alerts.md#minikafkaschedulelate"),
  CLIENTS("operate/bucket-cluster.md#client-settings"),
  AUTHENTICATION("operate/security.md#authentication"),
  ACLS("operate/security.md#authorization"),
  TLS("operate/security.md#tls"),
  AUDIT("operate/audit.md#turn-it-on"),
  BACKUP("operate/backup.md"),
  RETENTION("develop/topics.md#retention");

  private final String page;

  Check(String page) {
    this.page = "docs/" + page;
  }

  public static Optional<Check> withId(String id) {
    return Stream.of(values()).filter(check -> check.id().equals(id)).findFirst();
  }

  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Finding broken(String message, String fix) {
    return brokenIf(true, message, fix);
  }

  Finding risky(String message, String fix) {
    return brokenIf(false, message, fix);
  }

  /** Otherwise the finding is a risk. */
  Finding brokenIf(boolean broken, String message, String fix) {
    return new Finding(
        broken ? Finding.Severity.BROKEN : Finding.Severity.RISKY, this, "", message, fix, page);
  }

  Finding unchecked(String reason) {
    return new Finding(
        Finding.Severity.UNCHECKED,
        this,
        "",
        "Could not check: " + reason,
        "",
        "docs/operate/doctor.md#checks-that-could-not-run");
  }
}
