package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.result.Echo;
import java.io.IOException;

/** The input does not fit the schema. It collects the path of the field while it propagates. */
final class MismatchException extends IOException {
  private static final long serialVersionUID = 1;

  private String path = "";

  MismatchException(String problem) {
    super(problem);
  }

  static MismatchException expected(String what, JsonNode found) {
    String shown = found.isObject() ? "an object" : found.isArray() ? "an array" : found.toString();
    return new MismatchException("expected " + what + ", found " + Echo.of(shown));
  }

  MismatchException inField(String name) {
    path = "." + Echo.of(name) + path;
    return this;
  }

  MismatchException inElement(int index) {
    path = "[" + index + "]" + path;
    return this;
  }

  /** Such as {@code field items[2].price: expected a number, found "x"}. */
  String describe() {
    String problem = RecordDecoder.describe(this);
    return path.isEmpty() ? problem : "field " + path.replaceFirst("^\\.", "") + ": " + problem;
  }

  /** Thrown for each union branch that is tried, and never logged. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
