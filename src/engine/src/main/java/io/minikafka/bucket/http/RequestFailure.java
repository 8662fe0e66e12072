package io.minikafka.bucket.http;

import io.minikafka.bucket.BucketException.Detail;
import io.minikafka.bucket.BucketException.Kind;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One attempt failed. It is not an IOException, so it cannot be mistaken for a sink's failure. */
public final class RequestFailure extends Exception {
  private static final long serialVersionUID = 1;

  /** When another attempt may succeed. */
  public enum Retry {
    NEVER,
    SOON,
    /** The server is overloaded or down. */
    LATER,
    /** The server asked for fewer requests. */
    THROTTLED,
    /** The server ignores the Expect header, and has not received the body. */
    WITHOUT_EXPECT,
    WITH_NEW_KEYS
  }

  public final Kind kind;
  final Retry retry;
  final Detail detail;

  /** The pause that a transient error response asks for. {@link Requests} sets it. */
  @Nullable Duration retryAfter;

  public RequestFailure(Kind kind, Retry retry, String message) {
    this(kind, retry, message, Detail.NONE);
  }

  public RequestFailure(Kind kind, Retry retry, String message, Detail detail) {
    super(message, null, false, false);
    this.kind = kind;
    this.retry = retry;
    this.detail = detail;
  }

  public RequestFailure withMessage(String message) {
    return new RequestFailure(kind, retry, message, detail);
  }

  public static RequestFailure unavailable(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.SOON, message);
  }

  public static RequestFailure throttled(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.THROTTLED, message);
  }

  public static RequestFailure overloaded(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.LATER, message);
  }

  public static RequestFailure aborted(String message) {
    return new RequestFailure(Kind.UNAVAILABLE, Retry.NEVER, message);
  }

  /** Also restores the thread's interrupt status. */
  public static RequestFailure interrupted() {
    Thread.currentThread().interrupt();
    return aborted("interrupted");
  }

  public static RequestFailure badEndpoint(String message) {
    return new RequestFailure(Kind.REFUSED, Retry.NEVER, message, Detail.BAD_ENDPOINT);
  }

  /**
   * For a successful status with an invalid body. The service itself can send one, so only its
   * repetition shows a wrong endpoint.
   */
  public static RequestFailure malformed(String message) {
    return new RequestFailure(Kind.REFUSED, Retry.SOON, message, Detail.BAD_ENDPOINT);
  }

  public static RequestFailure refused(String message) {
    return new RequestFailure(Kind.REFUSED, Retry.NEVER, message);
  }
}
