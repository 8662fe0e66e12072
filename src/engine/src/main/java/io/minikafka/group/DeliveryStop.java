package io.minikafka.group;

/** A limit at which a share group delivers no new jobs. Retries that are due still run. */
public enum DeliveryStop {
  TOO_MANY_RETRIES(
      "a partition has too many jobs that wait for a retry or a dead letter",
      "Fix what makes the jobs fail, shorten their delay, or add partitions."),
  UPGRADE_NOT_FINALIZED(
      "a partition has as many jobs that wait for a retry or a dead letter as the old data format allows",
      "Run 'minikafka upgrade finalize'."),
  MEMORY(
      "its running and retrying jobs use its share of minikafka.group.max-bytes",
      "Fix what makes the jobs fail, shorten their delay, or increase the heap.");

  private final String reason;
  private final String fix;

  DeliveryStop(String reason, String fix) {
    this.reason = reason;
    this.fix = fix;
  }

  /** Continues "The queue delivers no new jobs, because". */
  public String reason() {
    return reason;
  }

  /** A whole sentence. */
  public String fix() {
    return fix;
  }
}
