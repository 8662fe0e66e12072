package io.minikafka.directory;

import java.io.IOException;

/** Decides whether a format may be raised. In a cluster, other brokers must be able to follow. */
public interface FormatGate {
  FormatGate OPEN = (_, _) -> {};

  /**
   * Call before the first write in a higher version. May block.
   *
   * @throws IOException with the reason, if that version must not be written yet
   */
  void checkRaise(StoredFormat format, int version) throws IOException;
}
