package io.minikafka.broker.records.scan;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.result.Refusal;

/**
 * Offsets {@code [from, to)} that could not be read.
 *
 * @param detail completes the sentence "offsets 1 to 2 of t-0 …"
 */
public record Skipped(Target target, long from, long to, Reason reason, String detail) {
  public enum Reason {
    CORRUPT,
    LOST,
    DELETED,
    UNREADABLE,
    PENDING
  }

  /** Returns the refusal for a range that is {@link Reason#UNREADABLE}. */
  public Refusal storageFailure() {
    return target.partition().storageFailure(message());
  }

  public String message() {
    return to > from
        ? "offsets %d to %d of %s %s".formatted(from, to - 1, target.text(), detail)
        : "the records of %s %s".formatted(target.text(), detail);
  }
}
