package io.minikafka.registry;

import io.minikafka.result.BrokerError;
import java.util.List;

/** Why a call failed, with the {@code error_code} of Confluent's REST API. */
public enum RegistryError {
  MALFORMED_REQUEST(400, BrokerError.INVALID_REQUEST),
  UNAUTHENTICATED(401, BrokerError.UNAUTHENTICATED),
  FORBIDDEN(40301, BrokerError.FORBIDDEN),
  UNKNOWN_ROUTE(404, BrokerError.INVALID_REQUEST),
  SUBJECT_NOT_FOUND(40401, BrokerError.UNKNOWN_SCHEMA),
  VERSION_NOT_FOUND(40402, BrokerError.UNKNOWN_SCHEMA),
  SCHEMA_NOT_FOUND(40403, BrokerError.UNKNOWN_SCHEMA),
  SUBJECT_SOFT_DELETED(40404, BrokerError.UNKNOWN_SCHEMA),
  SUBJECT_NOT_SOFT_DELETED(40405, BrokerError.NOT_POSSIBLE),
  VERSION_SOFT_DELETED(40406, BrokerError.UNKNOWN_SCHEMA),
  VERSION_NOT_SOFT_DELETED(40407, BrokerError.NOT_POSSIBLE),
  NO_SUBJECT_CONFIG(40408, BrokerError.UNKNOWN_SCHEMA),
  NO_SUBJECT_MODE(40409, BrokerError.UNKNOWN_SCHEMA),
  METHOD_NOT_ALLOWED(405, BrokerError.INVALID_REQUEST),
  INCOMPATIBLE(40901, BrokerError.NOT_POSSIBLE),
  REQUEST_TOO_LARGE(413, BrokerError.INVALID_REQUEST),
  UNSUPPORTED_MEDIA_TYPE(415, BrokerError.INVALID_REQUEST),
  UNSUPPORTED(422, BrokerError.INVALID_REQUEST),
  INVALID_SCHEMA(42201, BrokerError.INVALID_REQUEST),
  INVALID_VERSION(42202, BrokerError.INVALID_REQUEST),
  INVALID_COMPATIBILITY(42203, BrokerError.INVALID_REQUEST),
  INVALID_MODE(42204, BrokerError.INVALID_REQUEST),
  NOT_PERMITTED(42205, BrokerError.NOT_POSSIBLE),
  LIMIT_REACHED(42205, BrokerError.LIMIT_REACHED),
  REFERENCED(42206, BrokerError.NOT_POSSIBLE),
  INVALID_SUBJECT(42208, BrokerError.INVALID_REQUEST),
  SCHEMA_TOO_LARGE(42209, BrokerError.INVALID_REQUEST),
  BUSY(429, BrokerError.THROTTLED),
  INTERNAL(500, BrokerError.INTERNAL_ERROR),
  STORAGE_FAILED(50001, BrokerError.STORAGE_FAILED),
  DISK_FULL(50001, BrokerError.DISK_FULL),
  OFF(501, BrokerError.NO_REGISTRY),
  UNAVAILABLE(503, BrokerError.REGISTRY_UNAVAILABLE);

  private final int code;
  final BrokerError brokerError;

  RegistryError(int code, BrokerError brokerError) {
    this.code = code;
    this.brokerError = brokerError;
  }

  public int code() {
    return code;
  }

  public int httpStatus() {
    return code < 1000 ? code : code / 100;
  }

  public RegistryException exception(String message) {
    return new RegistryException(this, message, List.of());
  }

  static RegistryException schemaNotFound(Object id) {
    return RegistryError.SCHEMA_NOT_FOUND.exception("Schema %s not found".formatted(id));
  }
}
