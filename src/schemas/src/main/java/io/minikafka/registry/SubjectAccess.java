package io.minikafka.registry;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.Optional;

/** What a caller may do. The empty subject stands for the whole registry. Never blocks. */
public interface SubjectAccess {
  SubjectAccess ALL = (_, _) -> true;

  /** What a call does to a subject. */
  enum Action {
    READ,
    REGISTER,
    DELETE,
    CONFIGURE
  }

  /** Who it is, for the log of changes. */
  default String name() {
    return "the broker";
  }

  /** Decides without logging; for filtering. */
  boolean allows(Action action, String subject);

  /** Decides, and may log a denial. */
  default Optional<Refusal> check(Action action, String subject) {
    return allows(action, subject)
        ? Optional.empty()
        : Optional.of(Refusal.of(BrokerError.FORBIDDEN, "Not authorized to " + action));
  }
}
