package io.minikafka.membership;

import java.util.Locale;
import java.util.Optional;

/**
 * A storage node that has joined and has not been decommissioned.
 *
 * @param zooKeeper whether it is a ZooKeeper voter
 * @param volume empty if it is missing
 * @param underReplicated the data that lacks a copy because of this node
 */
public record StorageNodeStatus(
    String address,
    State state,
    boolean zooKeeper,
    Optional<Capacity> volume,
    LedgerTotal underReplicated) {

  /** A node's condition. */
  public enum State {
    UP,
    READ_ONLY,
    /** It responds, but has not recently performed each of its {@link StorageRoles}. */
    UNREADY,
    /** It was wiped, restored or killed, and is checking its data or copying it back. */
    REFILLING,
    /** Not registered, or not responding. */
    MISSING;

    /** Whether its copies count. */
    public boolean hasItsData() {
      return this == UP || this == READ_ONLY || this == UNREADY;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
