package io.minikafka.bucket.s3;

import io.minikafka.bucket.BucketException.Kind;

/** One attempt failed. It is not an IOException, so it cannot be mistaken for a sink's failure. */
final class RequestFailure extends Exception {
  private static final long serialVersionUID = 1;

  /** When another attempt may succeed. */
  enum Retry {
    NEVER,
    SOON,
    /** The server asked for fewer requests. */
    LATER,
    WITH_NEW_KEYS
  }

  final Kind kind;
  final Retry retry;
  final boolean badEndpoint;

  RequestFailure(Kind kind, Retry retry, String message) {
    this(kind, retry, message, false);
  }

  RequestFailure(Kind kind, Retry retry, String message, boolean badEndpoint) {
    super(message, null, false, false);
    this.kind = kind;
    this.retry = retry;
    this.badEndpoint = badEndpoint;
  }

  RequestFailure withMessage(String message) {
    return new RequestFailure(kind, retry, message, badEndpoint);
  }

  static RequestFailure unavailable(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.SOON, message);
  }

  static RequestFailure throttled(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.LATER, message);
  }

  static RequestFailure aborted(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.NEVER, message);
  }

  /** Also restores the thread's interrupt status. */
  static RequestFailure interrupted() {
    Thread.currentThread().interrupt();
    return aborted("interrupted");
  }

  static RequestFailure badEndpoint(String message) {
    return new RequestFailure(Kind.REFUSED, Retry.NEVER, message, true);
  }

  static RequestFailure refused(String message) {
    return new RequestFailure(Kind.REFUSED, Retry.NEVER, message);
  }
}
