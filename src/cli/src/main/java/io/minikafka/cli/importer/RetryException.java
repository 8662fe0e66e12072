package io.minikafka.cli.importer;

import java.io.IOException;

/** A failure after which the import reconnects and continues from what the target holds. */
final class RetryException extends IOException {
  private static final long serialVersionUID = 1;

  /** Whether a broker could not be reached, as opposed to returning an error. */
  final boolean unreachable;

  /** Whether it concerns one topic or group, so that the others can continue without it. */
  final boolean ofOneItem;

  RetryException(String message, boolean unreachable) {
    super(message);
    this.unreachable = unreachable;
    this.ofOneItem = false;
  }

  RetryException(String item, RetryException cause) {
    super(item + ": " + cause.getMessage(), cause);
    this.unreachable = false;
    this.ofOneItem = true;
  }
}
