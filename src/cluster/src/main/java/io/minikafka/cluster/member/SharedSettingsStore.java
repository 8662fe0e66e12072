package io.minikafka.cluster.member;

import io.minikafka.membership.StoredSettings;
import java.io.IOException;
import java.util.Optional;

/** Stores a cluster's {@link StoredSettings}. Blocks; any thread. */
public interface SharedSettingsStore {
  /** Computes what to store. */
  interface Change {
    StoredSettings apply(Optional<StoredSettings> stored) throws IOException;
  }

  /** Empty until a broker has stored its own. Up to date for the winner of an election. */
  Optional<StoredSettings> read() throws IOException;

  /**
   * Stores the result of the change, unless the cluster has it already.
   *
   * @return the settings that were there before
   * @throws IOException also if another broker has changed them meanwhile
   */
  Optional<StoredSettings> update(Change change) throws IOException;
}
