package io.minikafka.frontend.jobs;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.Optional;

/** The status and message with which a request is refused. */
final class JobError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;
  private final String moreFields;

  JobError(int status, String message) {
    this(status, message, "");
  }

  /**
   * @param moreFields JSON for the error's body, with a comma before each field
   */
  JobError(int status, String message, String moreFields) {
    super(message, null, false, false);
    this.status = status;
    this.moreFields = moreFields;
  }

  /** Names the job of a batch that is at fault. */
  JobError inJob(int index) {
    return new JobError(
        status, "jobs[%d]: %s".formatted(index, getMessage()), ",\"index\":" + index);
  }

  static JobError badRequest(String message) {
    return new JobError(400, message);
  }

  /** A fault that passes. The request may or may not have taken effect. */
  static JobError unavailable(String message) {
    return new JobError(503, message);
  }

  static JobError of(Refusal refusal) {
    int status =
        switch (refusal.error()) {
          case INVALID_REQUEST, CORRUPT_MESSAGE, KEY_REQUIRED, SCHEMA_NOT_REGISTERED -> 400;
          case UNAUTHENTICATED -> 401;
          case FORBIDDEN -> 403;
          case UNKNOWN_TOPIC -> 404;
          case NOT_POSSIBLE -> 409;
          case NOT_OWNER -> 410;
          case MESSAGE_TOO_LARGE -> 413;
          case THROTTLED -> 429;
          default -> 503;
        };
    return new JobError(status, refusal.message());
  }

  static void throwIfPresent(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw of(refusal.get());
    }
  }

  /** Returns the result's value, or throws its refusal. */
  static <T> T orThrow(Result<T> result) {
    return switch (result) {
      case Result.Done<T>(T value) -> value;
      case Result.Refused<T>(Refusal refusal) -> throw of(refusal);
    };
  }

  String moreFields() {
    return moreFields;
  }

  int status() {
    return status;
  }
}
