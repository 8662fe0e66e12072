package io.minikafka.directory;

import java.io.IOException;
import java.util.Optional;

/** An operator's view of the deletions that a hold or a restore delays. Both methods block. */
public interface RetentionControl {
  /** Empty unless retention is held or paused. */
  Optional<HeldDeletions> held();

  /**
   * Ends all holds, and the pause after a restore.
   *
   * @param by who asks, for the log
   * @return what was held
   */
  Optional<HeldDeletions> resume(String by) throws IOException;
}
