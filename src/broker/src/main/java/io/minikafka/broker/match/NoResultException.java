package io.minikafka.broker.match;

import io.minikafka.text.Printable;

/**
 * A pattern or expression has no result for one record. It has no stack trace, as it is routine.
 */
public final class NoResultException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int MAX_DETAIL_CHARS = 200;

  /** {@code UnevaluatedReason} in the gRPC API describes these. */
  public enum Reason {
    MISSING_FIELD,
    WRONG_FORMAT,
    UNDECODED,
    FAILED,
    TOO_COSTLY
  }

  private final Reason reason;

  public NoResultException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /** The message on one short line. It can quote the record. */
  public String detail() {
    String text = String.valueOf(getMessage());
    return Printable.of(
        text.length() <= MAX_DETAIL_CHARS ? text : text.substring(0, MAX_DETAIL_CHARS) + "…");
  }
}
