package io.minikafka.storagenode;

import com.google.errorprone.annotations.FormatMethod;

/** Ends the process with one line that states the problem and its fix. */
final class NodeFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  @FormatMethod
  NodeFailure(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}
