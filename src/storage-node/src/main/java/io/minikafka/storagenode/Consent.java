package io.minikafka.storagenode;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Asks the operator to accept a loss of data by creating a file. A flag could be forgotten in a
 * unit file and accept a later loss. The file counts once, and only if it is created after the
 * request. One thread at a time asks; {@link #request} is for any thread.
 */
final class Consent {
  static final String FILE = "accept-data-loss";

  private static final System.Logger LOG = System.getLogger(Consent.class.getName());

  private final Path file;
  private volatile Optional<String> request = Optional.empty();

  Consent(Path dataDir) {
    file = dataDir.resolve(FILE);
  }

  /**
   * Does not wait: call it again with the same text.
   *
   * @param loss a phrase that follows the node's address
   */
  boolean isGiven(String loss) throws IOException {
    Optional<String> text =
        Optional.of(
            "%s. See docs/recover/cluster.md; to accept the loss, run on that node: touch %s"
                .formatted(loss, file));
    boolean created = Files.deleteIfExists(file);
    if (!text.equals(request)) {
      request = text;
      LOG.log(Level.ERROR, "This node " + text.get());
      return false;
    }
    if (created) {
      LOG.log(Level.WARNING, "The operator has accepted the loss");
      withdraw();
    }
    return created;
  }

  void withdraw() {
    request = Optional.empty();
  }

  /** The open request, as a phrase that follows the node's address. */
  Optional<String> request() {
    return request;
  }
}
