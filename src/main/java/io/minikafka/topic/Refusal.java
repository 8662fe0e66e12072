package io.minikafka.topic;

import io.minikafka.protocol.ErrorCode;
import java.util.Arrays;
import java.util.List;

/**
 * Why the control plane did not do what it was asked. Nothing has changed, unless the message says
 * that this is unknown.
 *
 * @param kind what the caller can do about it
 * @param reason name of the error, upper case; scripts go by it
 * @param message one sentence for people; names the field and the bound
 * @param fields what is wrong with which field of the request; may be empty
 */
public record Refusal(Kind kind, String reason, String message, List<FieldError> fields) {
  /** What a caller can do about a refusal. */
  public enum Kind {
    /** Ask differently: a field is out of its bounds. */
    INVALID,
    NOT_FOUND,
    ALREADY_EXISTS,
    FORBIDDEN,
    UNAUTHENTICATED,
    /** An offset outside of the log. */
    OUT_OF_RANGE,
    /** A bound of the broker, or its disk is full. */
    EXHAUSTED,
    /** The state is not one in which this can be done; look again first. */
    STATE,
    /** Somebody else was faster; ask again. */
    ABORTED,
    /** Ask again later. */
    UNAVAILABLE,
    /** What was asked for is damaged. */
    DATA_LOSS,
    UNIMPLEMENTED,
    INTERNAL
  }

  /**
   * @param field {@code name}, {@code partitions}, {@code offset}, {@code page_size}, or {@code
   *     settings.} and the setting's key
   */
  public record FieldError(String field, String message) {}

  public Refusal {
    fields = List.copyOf(fields);
  }

  public static Refusal of(Kind kind, String reason, String message) {
    return new Refusal(kind, reason, message, List.of());
  }

  public static Refusal of(ErrorCode code, String message) {
    return new Refusal(kind(code), code.name(), message, List.of());
  }

  public static Refusal unknownTopic(String name) {
    return of(ErrorCode.UNKNOWN_TOPIC, "there is no topic '%s'".formatted(Echo.of(name)));
  }

  /** {@link ErrorCode#INVALID_REQUEST} because of one field. */
  public static Refusal invalid(String field, String message) {
    return invalid(List.of(new FieldError(field, message)));
  }

  /** {@link ErrorCode#INVALID_REQUEST} because of some fields. */
  public static Refusal invalid(List<FieldError> fields) {
    return ofFields(Kind.INVALID, ErrorCode.INVALID_REQUEST.name(), fields);
  }

  /** A refusal whose message lists each distinct field error once. */
  public static Refusal ofFields(Kind kind, String reason, List<FieldError> fields) {
    String message =
        String.join("; ", fields.stream().map(FieldError::message).distinct().toList());
    return new Refusal(kind, reason, message, fields);
  }

  /** The protocol's error code; INVALID_REQUEST for a reason that only the admin API has. */
  public ErrorCode code() {
    return Arrays.stream(ErrorCode.values())
        .filter(code -> code.name().equals(reason))
        .findAny()
        .orElse(ErrorCode.INVALID_REQUEST);
  }

  private static Kind kind(ErrorCode code) {
    return switch (code) {
      case NONE -> throw new IllegalArgumentException("a refusal needs an error code");
      case UNKNOWN_TOPIC, UNKNOWN_MEMBER, UNKNOWN_PRODUCER -> Kind.NOT_FOUND;
      case TOPIC_EXISTS -> Kind.ALREADY_EXISTS;
      case INVALID_REQUEST, CORRUPT_MESSAGE, MESSAGE_TOO_LARGE -> Kind.INVALID;
      case OFFSET_OUT_OF_RANGE -> Kind.OUT_OF_RANGE;
      case UNKNOWN_API, UNSUPPORTED_VERSION -> Kind.UNIMPLEMENTED;
      case UNAUTHENTICATED -> Kind.UNAUTHENTICATED;
      case FORBIDDEN -> Kind.FORBIDDEN;
      case DISK_FULL, LIMIT_REACHED, THROTTLED -> Kind.EXHAUSTED;
      case SHUTTING_DOWN, NOT_LEADER -> Kind.UNAVAILABLE;
      case DAMAGED_RANGE -> Kind.DATA_LOSS;
      case ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          LOG_TRUNCATED,
          OUT_OF_ORDER_SEQUENCE,
          FENCED_PRODUCER,
          NOT_OWNER,
          FENCED_INSTANCE ->
          Kind.STATE;
      case INTERNAL_ERROR, STORAGE_FAILED -> Kind.INTERNAL;
    };
  }
}
