package io.minikafka.registry;

import io.minikafka.registry.format.Incompatibility;
import io.minikafka.result.Refusal;
import java.util.List;

/** A refused call. The message is for the client. */
public final class RegistryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final RegistryError error;
  private final transient List<Incompatibility> incompatibilities;

  RegistryException(RegistryError error, String message, List<Incompatibility> incompatibilities) {
    super(message, null, false, false);
    this.error = error;
    this.incompatibilities = incompatibilities;
  }

  public RegistryError error() {
    return error;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  /** Empty unless the error is {@link RegistryError#INCOMPATIBLE}. */
  public List<Incompatibility> incompatibilities() {
    return incompatibilities;
  }

  public Refusal toRefusal() {
    return Refusal.of(error.brokerError, getMessage());
  }
}
