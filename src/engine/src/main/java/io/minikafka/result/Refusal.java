package io.minikafka.result;

import java.util.List;

/**
 * Why a request was not carried out. Nothing has changed, unless the error or message says
 * otherwise.
 *
 * @param message one sentence for people, which names the field and the limit
 * @param fields the invalid fields of the request; may be empty
 */
public record Refusal(BrokerError error, String message, List<FieldError> fields) {
  /** The field has the broker's name for it, such as {@code name} or {@code settings.KEY}. */
  public record FieldError(String field, String message) {}

  /** An outcome that consists of a refusal. */
  public interface Carrier {
    Refusal refusal();

    default BrokerError error() {
      return refusal().error();
    }

    default String message() {
      return refusal().message();
    }
  }

  public Refusal {
    if (error == BrokerError.NONE) {
      throw new IllegalArgumentException("a refusal needs an error");
    }
    fields = List.copyOf(fields);
  }

  public static Refusal of(BrokerError error, String message) {
    return new Refusal(error, message, List.of());
  }

  /**
   * Refuses a confirmed change, because it would no longer do what its preview showed.
   *
   * @param what has happened, as in "group g was reset again"
   */
  public static Refusal sincePreview(String what) {
    return of(BrokerError.STATE_MOVED, what + " since the preview; nothing was changed");
  }

  public static Refusal unknownTopic(String name) {
    return of(BrokerError.UNKNOWN_TOPIC, "there is no topic '%s'".formatted(Echo.of(name)));
  }

  public static Refusal invalid(String field, String message) {
    return invalid(List.of(new FieldError(field, message)));
  }

  public static Refusal invalid(List<FieldError> fields) {
    return ofFields(BrokerError.INVALID_REQUEST, fields);
  }

  /** A refusal whose message lists each distinct field error once. */
  public static Refusal ofFields(BrokerError error, List<FieldError> fields) {
    String message =
        String.join("; ", fields.stream().map(FieldError::message).distinct().toList());
    return new Refusal(error, message, fields);
  }
}
