package io.minikafka.cluster.member;

import io.minikafka.membership.SharedSettings;
import java.io.IOException;
import java.util.Optional;

/** Stores a cluster's {@link SharedSettings}. Blocks; any thread. */
public interface SharedSettingsStore {
  /** Empty until a broker has stored its own. Up to date for the winner of an election. */
  Optional<SharedSettings> read() throws IOException;

  /**
   * Stores the settings of a broker that has won the election, unless the cluster has them already.
   *
   * @return the settings that were there before
   * @throws IOException also if they conflict with those
   */
  Optional<SharedSettings> adopt(SharedSettings own) throws IOException;
}
